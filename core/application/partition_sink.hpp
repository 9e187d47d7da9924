// The sink with the copy, open and drop hooks, through which a node speaks the store protocol for the
// followed service.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "application/call_schedule.hpp"
#include "events/event_journal.hpp"
#include "events/running_sink.hpp"

namespace clusterkit {

// PartitionSink registers the service as this node's store, delivers what its CallSchedule says, and reports
// the finished copies. It runs on the node loop, and everything in `parts` must outlive it.
//
// It gives no call up, so it has no dead letters. A proposal that fails is made again. Its cursor holds a
// pause and CallSchedule::droppedUpTo(); losing the cursor only repeats drops.
class PartitionSink final : public RunningSink {
 public:
  // This is the EventJournal::NewSink::make of such a sink. Throws PluginError if the port does not start.
  static std::unique_ptr<RunningSink> make(const EventJournal::Parts& parts, EventJournal::NewSink& sink);
  PartitionSink(const EventJournal::Parts& parts, EventJournal::NewSink& sink);

  const std::string& name() const override { return rules_.name; }
  void onState(const ClusterState&) override { pump(); }
  void fail(const std::string& reason) override;
  void stop(MonotonicTime deadline, Task done) override;
  std::unique_ptr<SinkPort> releasePort() override;
  void pause(Answered answered, const std::string& by) override { setPaused(true, std::move(answered), by); }
  void resume(Answered answered, const std::string& by) override {
    setPaused(false, std::move(answered), by);
  }
  SinkStatus status() const override;
  void whenLoaded(Answered responded) override { responded(status()); }

 private:
  struct Running {
    HookCall call;
    MonotonicTime since;
  };
  // LogDamper lets one line stand for the calls of all partitions.
  struct LogDamper {
    // Returns how many occurrences a line should report now, or 0 if it is too early for another line.
    std::uint64_t add(MonotonicTime now);

    MonotonicTime quietUntil{};
    std::uint64_t unreported = 0;
  };

  const ClusterState& state() const { return parts_.coordinator.current(); }
  // Returns null until the cluster knows this run. Before that, the node may be replaying old entries.
  const NodeRecord* self() const;
  void watchCrashes();
  void pump();
  void work(const NodeRecord& node);
  void deliver(const HookCall& call);
  void answered(std::uint64_t seq, const SinkAnswer& response);
  void propose(CommandBody command);
  void setPaused(bool paused, Answered answered, const std::string& by);
  void save(const SinkCursor& cursor, const std::string& by, CallHandler done);
  std::string whatIsStuck() const;

  const EventJournal::Parts parts_;
  const SinkRules rules_;
  std::unique_ptr<SinkPort> port_;
  std::unique_ptr<CursorStore> cursors_;
  std::shared_ptr<CrashRecord> crashes_;  // It may be null.
  SinkMeters meters_;
  CallSchedule schedule_;
  std::optional<SinkCursor> cursor_;  // It is unset until it has been loaded.
  LogIndex applicationStart_;         // The schedule belongs to this start of the store; 0 if there is none.
  std::map<std::uint64_t, Running> running_;
  std::uint64_t begun_ = 0, succeeded_ = 0, failed_ = 0;
  std::string failure_;  // The sink has failed for good if this is not empty.
  std::string blocked_;  // This is the last result of CallSchedule::whyBlocked().
  LogDamper failureLog_, mergeLog_;
  std::uint32_t restartsLogged_ = 0;
  bool stopping_ = false, proposing_ = false, saving_ = false;
  LoopTimer wake_, retry_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
