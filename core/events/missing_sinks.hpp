// Keeps the events of the sinks whose sections are missing from the node's configuration.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/missing_sink.hpp"
#include "events/backlog/sink_backlog.hpp"
#include "events/roster_entry.hpp"

namespace clusterkit {

// These give access to the node's one backlog of each name. `open` returns null if the node keeps none.
struct BacklogSource {
  std::function<std::shared_ptr<SinkBacklog>(const std::string& sink)> open;
  std::function<void(const std::string& sink)> discard;
};

// MissingSinks treats such a sink like a paused one: its backlog gets the new events that pass its former
// filter. It deletes the backlog after kMissingSinkRetention. That time is counted by a timer while the node
// runs, so neither a wrong clock nor a long downtime deletes anything. Use it on the node loop.
class MissingSinks {
 public:
  // The time of an absence advances in steps of this length. A restart loses the step that has begun.
  static constexpr Duration kTimeStep = std::chrono::minutes(10);

  // `changed` is called when entries() has changed without a call of add(), release() or retire(). The
  // references must outlive the object.
  MissingSinks(EventLoop& loop, Log& log, BacklogSource backlogs, std::function<void()> changed);

  // Begins to keep the sink's events. With scope = every, nothing is released before setLocalCursor().
  void add(RosterEntry entry);
  // Takes the cursor that the node's store has for the sink. It has no effect on an unknown name.
  void setLocalCursor(const std::string& sink, std::optional<EventSeq> delivered);
  // Takes every state, which must live until the next call. `isCurrent` says that the node has caught up with
  // its own start. Only then is a sink without a cursor forgotten, because no event waits for it.
  void onState(const ClusterState& state, SinkBacklog::Events events, bool isCurrent);

  // Leaves the backlog to a sink whose section has returned, and returns its former rules if it was missing.
  std::optional<SinkRules> release(const std::string& sink);
  // Deletes the backlog, and forgets the sink. Returns false if it is not missing. `by` names the requester.
  bool retire(const std::string& sink, const std::string& by);

  bool has(const std::string& sink) const { return sinks_.contains(sink); }
  // Returns the number of events that wait for the sink at most.
  std::uint64_t countWaiting(const std::string& sink) const;
  std::vector<RosterEntry> entries() const;
  std::vector<MissingSink> statuses() const;

 private:
  struct Sink {
    RosterEntry entry;
    std::shared_ptr<SinkBacklog> backlog;
    bool isCursorRead = false;
    std::optional<EventSeq> localCursor = {};
    bool isAnnounced = false;
  };

  std::optional<EventSeq> cursorOf(const Sink& sink) const;
  WaitingEvents waitingFor(const Sink& sink) const;
  void announce();
  void advanceTime();
  void abandon(const std::string& sink, const char* reason);

  Log& log_;
  const BacklogSource backlogs_;
  const std::function<void()> changed_;
  std::map<std::string, Sink> sinks_;
  const ClusterState* state_ = nullptr;
  bool isCurrent_ = false;
  LoopTimer timer_;
};

}  // namespace clusterkit
