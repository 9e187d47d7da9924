// When the checks of one node run, and what follows from what they find out. Pure: time and randomness are given.
//
// A new check runs within a second, and from then on once in each interval. The second run comes at a random moment of the
// interval, so that checks that were defined together do not stay together. One run at a time for each check.
#pragma once

#include <array>
#include <clusterkit/types.hpp>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "services/checks/check_result.hpp"
#include "services/checks/shortage.hpp"

namespace clusterkit {

class CheckSchedule {
 public:
  // For all runs together: a script takes three, another check one. Runs that find no room wait.
  void limitDescriptors(std::size_t most) { room_ = most; }

  // What a check with a time to live was last told, and when that ends.
  struct TtlReport {
    CheckResult last;
    MonotonicTime endsAt;
  };
  // A check as the cluster knows it, with its status there.
  struct Known {
    std::string service;  // the id of the service that has it
    CheckSpec spec;
    CheckStatus status = CheckStatus::Critical;
    bool configured = false;  // by this node's own configuration
    bool explained = true;    // the cluster has what the check has said
    std::optional<TtlReport> resumed =
        {};  // from an earlier run of the node; counts unless a report has come
  };
  // True: the check is new or is defined in another way than before, and begins anew.
  bool put(const Known& check, MonotonicTime now, std::uint64_t random);
  void remove(const std::string& check);

  struct Run {
    std::string check;
    std::uint64_t number = 0;
    CheckSpec spec;
    bool configured = false;
    CheckPace pace = CheckPace::Untried;
  };
  // What is to be started now; at most `most` runs of each pace.
  std::vector<Run> start(MonotonicTime now, std::size_t most = std::numeric_limits<std::size_t>::max());
  bool lacksRoom(MonotonicTime now) const;  // a run is due, and waits for descriptors
  // A run that a later definition has made pointless is passed over. A missed run is repeated within a second.
  void finish(const Run& run, CheckResult result, MonotonicTime now);
  // What a service says of itself. False: there is no such check with a time to live.
  bool report(const std::string& check, CheckResult result, MonotonicTime now);
  // The times to live that have not ended, by check; without outputs.
  std::map<std::string, TtlReport> ttlReports() const;

  struct Change {
    std::string check;
    CheckResult result;
  };
  // Where the cluster has another status than was found here, or does not know why one fails; `most` of them.
  std::vector<Change> changes(std::size_t most) const;
  bool isChanged(const std::string& check) const { return changed_.contains(check); }
  std::optional<CheckStatus> statusOf(const std::string& check) const;
  // Services that were critical for too long. Each is named again after a while, until its checks are removed.
  std::vector<std::string> expired(MonotonicTime now);

  // When start() or expired() has something to do again; nothing: not before another call changes that.
  std::optional<MonotonicTime> nextWake() const;
  std::size_t size() const { return checks_.size(); }

 private:
  struct Check {
    // What was found here counts; before there is something, what the cluster has.
    CheckStatus status() const { return found ? found->status : known.status; }

    Known known;
    std::optional<CheckResult> found;
    bool hadItsChance = false;                  // from then on `deregister_after` counts
    std::uint64_t successes = 0, failures = 0;  // in a row
    CheckPace pace = CheckPace::Untried;
    std::optional<MonotonicTime> nextAt;        // the next run; of a TTL its end
    std::optional<MonotonicTime> deregisterAt;  // while it is critical
    std::uint64_t run = 0;                      // the one under way; 0: none
    MonotonicTime startedAt{};
    Duration secondRun{};  // after the first one, while that has not ended
  };
  using Queue = std::set<std::pair<MonotonicTime, std::string>>;

  static void setTime(Queue& queue, const std::string& check, std::optional<MonotonicTime>& present,
                      std::optional<MonotonicTime> next);
  Queue& queueOf(const Check& check);
  const Queue& runsOf(CheckPace pace) const { return runs_[static_cast<std::size_t>(pace)]; }
  bool isDue(CheckPace pace, MonotonicTime now) const;
  bool hasRoom(CheckPace pace) const { return used_ < shareOf(room_, pace); }
  void startTtl(const std::string& name, Check& check, MonotonicTime now);
  void count(const std::string& name, Check& check, CheckResult result, MonotonicTime now);
  void found(const std::string& name, Check& check, CheckResult result, MonotonicTime now);
  void judge(const std::string& name, Check& check, MonotonicTime now);

  std::size_t room_ = std::numeric_limits<std::size_t>::max(), used_ = 0;  // descriptors
  std::uint64_t lastRun_ = 0;
  std::map<std::string, Check> checks_;
  std::array<Queue, 3> runs_;      // by pace, then by nextAt
  Queue ttls_;                     // by nextAt: checks with a time to live
  Queue ends_;                     // by deregisterAt
  std::set<std::string> changed_;  // found is another status than the cluster has
};

}  // namespace clusterkit
