// The programs that report their hooks to this node, so that they count like its sinks.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/hook_reports.hpp"
#include "cluster/model/primary_lease.hpp"
#include "cluster/quota/event_retention.hpp"
#include "events/programs/call_queue.hpp"
#include "events/programs/hook_run.hpp"

namespace clusterkit {

// A run is down when it has not reported for this long, which is about when a silent node would be.
constexpr Duration programLeaseFor(Duration primaryLease) { return primaryLease + std::chrono::seconds(1); }
inline constexpr Duration kProgramLease = programLeaseFor(kDefaultPrimaryLease);
// A program is awaited for this long after its last run has gone down, or after the node has started.
inline constexpr Duration kProgramReturnTimeout = std::chrono::minutes(1);

// ProgramTable keeps the last report of each run. A program is running while it has a run, and then awaited
// for kProgramReturnTimeout. After that it has no status, but its name is kept, because a machine's programs
// stop before its node does. The name is forgotten only when the program has not returned after a start of
// the node, or to make room. Where the cluster records data hooks, a program has a status for as long as the
// state has it.
//
// It is pure, and not thread-safe. The caller passes the time, and calls expire() before other functions.
class ProgramTable {
 public:
  enum class Admission : std::uint8_t { Known, Connected, TooMany };

  // Awaits a program that the node had before its start.
  void await(const std::string& name, MonotonicTime now);
  // Connected means that the program had no run. After TooMany, nothing has changed.
  Admission report(ProgramReport report, MonotonicTime now);
  // Returns the calls for a run with callbacks, whose report has just been taken. Its start must be recorded.
  std::vector<ProgramCall> exchangeCalls(const ClusterState& state, MemberId self,
                                         const ProgramReport& report, MonotonicTime now);
  // Lets the runs with callbacks see the state. Call it when the owners may have changed.
  void follow(const ClusterState& state, MonotonicTime now);
  // Ends a run at once. Returns true if that was the program's last one.
  bool end(const std::string& name, const std::string& run, MonotonicTime now);
  // Ends the runs whose lease is over, and returns the programs that have thereby lost their last one.
  std::vector<std::string> expire(MonotonicTime now, Duration lease = kProgramLease);
  // Gives every run a new lease, because the node itself has been paused and has not read their reports.
  void forgive(MonotonicTime now) { forgivenAt_ = now; }
  std::vector<HookRun> runs() const;

  // These two cost one step per run, and per event that has appeared since the last call.
  std::vector<SinkProgress> progress(const ClusterState& state, MemberId self, MonotonicTime now);
  std::vector<ProgramStatus> statuses(const ClusterState& state, MemberId self, MonotonicTime now);
  // Returns the programs to await after the next start, in ascending order.
  std::vector<std::string> names() const;

 private:
  struct Run {
    ProgramReport report;
    MonotonicTime reportedAt;
    EventSeq missed;
    FailedCalls failed;
    std::optional<CallQueue> queue;  // A run with callbacks has one from its admission on.
  };
  struct Program {
    std::map<std::string, Run> runs;
    EventSeq
        handled;  // This and the next two fields combine the runs, as of the last time that there was one.
    std::uint64_t pendingCalls = 0;
    FailedPartitions failed;
    EventSeq position;          // No partition_change lies after `handled` and up to this event.
    std::uint64_t steps = 0;    // This counts how often the program has made progress.
    std::uint32_t crashes = 0;  // This many runs in a row have gone silent before their calls were made.
    MonotonicTime workedAt{}, downSince{};
    bool hasReported = false;  // It has reported since the node started.

    void combineRuns(MonotonicTime now);
    // Returns the number of events from the first unhandled partition_change on.
    std::uint64_t advance(const ClusterState& state, MonotonicTime now);
    bool isListed(MonotonicTime now) const {
      return !runs.empty() || now - downSince < kProgramReturnTimeout;
    }
  };

  void forgetLongestDown();

  std::map<std::string, Program> programs_;
  MonotonicTime forgivenAt_ = MonotonicTime::min();
};

}  // namespace clusterkit
