// Decides when the checks of one node run, and what follows from their results.
#pragma once

#include <array>
#include <clusterkit/types.hpp>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "services/checks/check_result.hpp"
#include "services/checks/output_queue.hpp"
#include "services/checks/shortage.hpp"

namespace clusterkit {

// A new check runs within a second, and then once per interval. The second run comes at a random point of the
// interval, so that checks that were defined together spread out. Each check has at most one run in progress.
// The class is pure: the caller provides time and randomness.
class CheckSchedule {
 public:
  // Limits the descriptors of all runs together. A script needs three, and any other check one. Runs wait
  // while the limit is reached.
  void limitDescriptors(std::size_t most) { room_ = most; }

  // TtlReport is the last report of a TTL check, and the time at which it expires.
  struct TtlReport {
    CheckResult last;
    MonotonicTime endsAt;
  };
  // Known is a check with its status in the replicated state.
  struct Known {
    std::string service;  // This is the id of the check's service. It is empty for a check of the node.
    std::shared_ptr<const CheckSpec> spec;  // It is never null, and shares the record of the state.
    CheckStatus status = CheckStatus::Critical;
    bool configured = false;  // The check comes from this node's configuration.
    bool explained = true;    // The replicated state has an output of the check.
    // This report is from an earlier run of the node. It applies unless a newer one has arrived.
    std::optional<TtlReport> resumed = {};
    bool awaitsReport = false;  // The check is critical only because its last report was lost with a node.
    // The status comes from another node, and no result has confirmed it for this long since the move. That
    // time counts against the check's TTL or threshold, and the first result is replicated in any case.
    std::optional<Duration> unconfirmedFor = {};
    bool inMaintenance = false;  // `deregister_after` starts again when the service's maintenance ends.
    // This is the replicated output, and shares the record of the state. If it is null, only changes() has
    // the check's outputs.
    std::shared_ptr<const std::string> output = {};
  };
  // Adds or updates a check. Returns true if the check is new or its definition has changed; its schedule
  // then starts again.
  bool put(const Known& check, MonotonicTime now, std::uint64_t random);
  void remove(const std::string& check);

  struct Run {
    std::string check;
    std::uint64_t number = 0;
    CheckSpec spec;
    bool configured = false;
    CheckPace pace = CheckPace::Untried;
  };
  // Returns the runs to start now, at most `most` of each pace. Also expires the TTLs that are due.
  std::vector<Run> start(MonotonicTime now, std::size_t most = std::numeric_limits<std::size_t>::max());
  bool lacksRoom(MonotonicTime now) const;  // Returns true if a run is due, but waits for descriptors.
  // Records the result of a run, unless its check has been removed or redefined since. A missed run is
  // repeated within a second.
  void finish(const Run& run, CheckResult result, MonotonicTime now);
  // Records a service's report for a TTL check. Returns false if there is no such TTL check, or if it is a
  // maintenance check.
  bool report(const std::string& check, CheckResult result, MonotonicTime now);
  // Returns the TTLs that have not expired, by check id and without outputs.
  std::map<std::string, TtlReport> ttlReports() const;

  // Returns up to `most` checks whose replicated status differs from the local one or awaits a confirmation,
  // or that are not passing and have no replicated output yet.
  std::vector<CheckChange> changes(std::size_t most) const;
  // Returns the next batch of checks of which only the output differs from the replicated one. OutputQueue
  // has the rules. A check is returned again until put() has brought its output.
  std::vector<CheckChange> nextOutputs(MonotonicTime now);
  // Returns when nextOutputs() may have work, or nothing if only a new result can create work.
  std::optional<MonotonicTime> outputsDueAt() const { return outputs_.dueAt(); }
  bool isChanged(const std::string& check) const { return changed_.contains(check); }
  std::optional<CheckStatus> statusOf(const std::string& check) const;
  // Returns whether the check has had a successful run or report on this node.
  bool hasEverPassed(const std::string& check) const;
  // Returns whether the check's current result is that this node may not connect to its target.
  bool isForbidden(const std::string& check) const;
  // Returns whether expired() has returned the check's service for this check, which is still critical.
  bool hasExpired(const std::string& check) const;
  // Returns whether the latest run or report since the check was added was a success.
  bool hasSucceeded(const std::string& check) const;
  // Returns the services that have been critical for longer than `deregister_after`. Each is returned again
  // every 5 s until its checks are removed.
  std::vector<std::string> expired(MonotonicTime now);

  // Returns when start() or expired() next has work. Returns nothing if only another call can create work.
  std::optional<MonotonicTime> nextWake() const;
  std::size_t size() const { return checks_.size(); }

 private:
  struct Check {
    // Returns the local result's status, or the replicated status until there is a local result.
    CheckStatus status() const { return found ? found->status : known.status; }

    Known known;
    std::optional<CheckResult> found;
    bool hasNewOutput = false;  // The output of `found` is complete, and has not been given to outputs_.
    bool hadItsChance = false;  // `deregister_after` applies only once this is true.
    bool everPassed = false;
    bool expired = false;                       // It has been critical for longer than `deregister_after`.
    std::uint64_t successes = 0, failures = 0;  // These count consecutive results.
    CheckPace pace = CheckPace::Untried;
    std::optional<MonotonicTime> nextAt;        // This is the time of the next run, or the expiry of a TTL.
    std::optional<MonotonicTime> deregisterAt;  // This is set only while the check is critical.
    std::uint64_t run = 0;                      // This is the number of the run in progress, or 0.
    MonotonicTime startedAt{};
    Duration secondRun{};  // This is the delay of the second run. It is zero once the first has ended.
  };
  using Queue = std::set<std::pair<MonotonicTime, std::string_view>>;  // The names are keys of checks_.

  void setTime(Queue& queue, const std::string& check, std::optional<MonotonicTime>& present,
               std::optional<MonotonicTime> next);
  Queue& queueOf(const Check& check);
  const Queue& runsOf(CheckPace pace) const { return runs_[static_cast<std::size_t>(pace)]; }
  bool isDue(CheckPace pace, MonotonicTime now) const;
  bool hasRoom(CheckPace pace) const { return used_ < shareOf(room_, pace); }
  void startTtl(const std::string& name, Check& check, MonotonicTime now);
  void count(const std::string& name, Check& check, CheckResult result, MonotonicTime now);
  void found(const std::string& name, Check& check, CheckResult result, MonotonicTime now);
  void trackOutput(const std::string& name, Check& check, MonotonicTime now);
  void trackChange(const std::string& name, Check& check, MonotonicTime now);

  std::size_t room_ = std::numeric_limits<std::size_t>::max(), used_ = 0;  // descriptors
  std::uint64_t lastRun_ = 0;
  std::map<std::string, Check> checks_;
  std::array<Queue, 3> runs_;      // by pace, then by nextAt
  Queue ttls_;                     // by nextAt: checks with a time to live
  Queue ends_;                     // by deregisterAt
  std::set<std::string> changed_;  // changes() returns these checks.
  OutputQueue outputs_;
};

}  // namespace clusterkit
