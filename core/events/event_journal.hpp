// All hook sinks of a node: feeds them states, tells those of the leader when it is their turn, and stops
// them. Everything [loop].
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "cluster/codec/event_lines.hpp"
#include "cluster/replication/coordinator.hpp"
#include "events/hook_sink.hpp"

namespace clusterkit {

class EventJournal final : public ClusterObserver {
 public:
  struct Parts {
    EventLoop& loop;
    Workers& workers;
    Log& log;
    MetricsSink& metrics;
    Coordinator& coordinator;
    EventLines& lines;
    DeadLetters& deadLetters;
    NodeRun self;
    // Creates the backlog of a sink. If this is empty or returns null, the sink has none.
    std::function<std::shared_ptr<SinkBacklog>(const std::string& sink)> makeBacklog = {};
    std::string nodeId = {};
    std::function<void()> onHookProgress = {};  // It is called whenever hookRuns() may have changed.
  };
  struct Plugin {
    std::string id, version, file;
  };
  struct NewSink {
    SinkRules rules;
    Plugin plugin;
    std::unique_ptr<SinkPort> port;
    std::unique_ptr<CursorStore> cursors;
    std::shared_ptr<CrashRecord> crashes = {};  // null: its crashes are not noted
    std::string by = {};                        // who had it made anew, for the log
    // Creates what runs the sink. Null stands for a HookSink.
    std::unique_ptr<RunningSink> (*make)(const Parts&, NewSink&) = nullptr;
  };

  // Registers itself with the coordinator; everything given outlives this object.
  explicit EventJournal(const Parts& parts);
  EventJournal(const EventJournal&) = delete;
  EventJournal& operator=(const EventJournal&) = delete;

  // Throws PluginError when the sink does not start.
  void add(NewSink sink);
  // The plugin of this sink has called for its own end. No effect on an unknown name.
  void fail(std::string_view sink, const std::string& reason);
  // No deliveries are begun any more; those under way may end until `deadline`. Done: all cursors are saved.
  void stop(MonotonicTime deadline, Task done);

  std::vector<SinkStatus> statuses() const;
  // Returns the progress of the sinks that a rebalance waits for, or whose copies it must not rely on.
  std::vector<SinkProgress> progress() const;
  // Returns the sinks that are data hooks.
  std::vector<HookRun> hookRuns() const;
  // Each answers, once it is saved, with the sink's new status; NotFound for an unknown name. `by`: who asks.
  void pause(std::string_view sink, HookSink::Answered answered, const std::string& by = {});
  void resume(std::string_view sink, HookSink::Answered answered, const std::string& by = {});
  void replay(std::string_view sink, EventSeq after, HookSink::Answered answered, const std::string& by = {});
  void skip(std::string_view sink, HookSink::Answered answered, const std::string& by = {});
  void sendAgain(std::string_view sink, OutgoingEvent letter, HookSink::Answered answered,
                 const std::string& by = {});
  // See HookSink::settleLetters(). It has no effect on an unknown name.
  void settleLetters(std::string_view sink);
  // Returns nothing for an unknown name.
  std::optional<SinkStatus> status(std::string_view sink) const;
  bool has(std::string_view sink) const { return find(sink) != nullptr; }
  // Whether replace() would begin now, for a new sink of this scope or, without one, of any. NotFound: an
  // unknown name. Conflict: the scope is another one, or it is being replaced. Unavailable: the node stops.
  std::optional<Failure> cannotReplace(std::string_view sink, std::optional<SinkScope> scope) const;
  // Ends the sink of this name and puts the new one in its place: it goes on from the same cursor. What is
  // under way has until `deadline`; what ignores that is left behind, and its event is told again beside it.
  // The old instance is destroyed by a worker. Refusals as above; Invalid: the new one does not start, and
  // the sink stands still until it is replaced again.
  void replace(NewSink sink, MonotonicTime deadline, HookSink::Answered answered);
  // Ends the sink of this name as replace() does, without another one. Its cursor and its backlog stay, for a
  // sink that gets this name again, but the journal no longer feeds that backlog. At once when replace() would
  // refuse.
  void remove(std::string_view sink, MonotonicTime deadline, Task done);
  // Returns the node's one backlog of this name, which is created on first use, or null if the node keeps none.
  std::shared_ptr<SinkBacklog> backlogOf(const std::string& sink);
  // Deletes the files of a backlog that backlogOf() has returned.
  void discardBacklog(const std::string& sink);

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role role, Term term, MemberId leader) override;
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  struct Entry {
    std::unique_ptr<RunningSink> sink;
    Plugin plugin;
    SinkScope scope;
    bool beingReplaced = false;
    Task stopped = {};  // of a stop that waits for the end of the replacement
  };

  std::unique_ptr<RunningSink> makeSink(NewSink& sink);
  const Entry* find(std::string_view name) const;
  Entry& known(std::string_view name) { return sinks_[static_cast<std::size_t>(find(name) - sinks_.data())]; }
  // Begins the end of a sink that cannotReplace() let pass. `ended` runs unless this object has gone.
  void end(std::string_view name, MonotonicTime deadline, UniqueFunction<void(Entry&)> ended);
  const Entry* find(std::string_view name, HookSink::Answered& answered);
  const Entry* findOfEvents(std::string_view name, HookSink::Answered& answered);
  void refuse(HookSink::Answered answered, Failure why);
  void putInPlace(Entry& entry, NewSink sink, HookSink::Answered answered);
  void dispose(RunningSink& sink);
  HookSink::Answered complete(const Entry& entry, std::string_view logged, const std::string& by,
                              HookSink::Answered answered);
  SinkStatus statusOf(const Entry& entry) const;
  void feedBacklogs(const ClusterState& state, Events events);
  bool inOffice() const;
  void setActivity();

  Parts parts_;
  std::vector<Entry> sinks_;
  std::map<std::string, std::shared_ptr<SinkBacklog>> backlogs_;  // A reloaded sink keeps its backlog.
  bool stopping_ = false;
  Lifetime lifetime_;
};

}  // namespace clusterkit
