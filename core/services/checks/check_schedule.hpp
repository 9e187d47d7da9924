// When the checks of one node run, and what follows from what they find out. Pure: time and randomness are given.
//
// A new check runs within a second, and from then on once in each interval. The second run comes at a random moment of the
// interval, so that checks that were defined together do not stay together. One run at a time for each check.
#pragma once

#include <clusterkit/types.hpp>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "services/checks/check_result.hpp"

namespace clusterkit {

class CheckSchedule {
 public:
  // At most so many run at a time. The others wait for their turn.
  explicit CheckSchedule(std::size_t runsAtOnce = 512) : runsAtOnce_(runsAtOnce) {}

  // A check as the cluster knows it, with its status there. Defined in another way than before, it begins anew.
  struct Known {
    std::string service;  // the id of the service that has it
    CheckSpec spec;
    CheckStatus status = CheckStatus::Critical;
    bool configured = false;  // by this node's own configuration
    bool explained = true;    // the cluster has what the check has said
  };
  void put(const Known& check, MonotonicTime now, std::uint64_t random);
  void remove(const std::string& check);

  struct Run {
    std::string check;
    std::uint64_t number = 0;
    CheckSpec spec;
    bool configured = false;
  };
  // What is to be started now.
  std::vector<Run> start(MonotonicTime now);
  // A run that a later definition has made pointless is passed over.
  void finish(const Run& run, CheckResult result, MonotonicTime now);
  // What a service says of itself. False: there is no such check with a time to live.
  bool report(const std::string& check, CheckResult result, MonotonicTime now);

  struct Change {
    std::string check;
    CheckResult result;
  };
  // Where the cluster has another status than was found here, or does not know why one fails; `most` of them.
  std::vector<Change> changes(std::size_t most) const;
  bool isChanged(const std::string& check) const { return changed_.contains(check); }
  // Services that were critical for too long. Each is named again after a while, until its checks are removed.
  std::vector<std::string> expired(MonotonicTime now);

  // When start() or expired() has something to do again; nothing: not before another call changes that.
  std::optional<MonotonicTime> nextWake() const;
  std::size_t size() const { return checks_.size(); }

 private:
  struct Check {
    Known known;
    std::optional<CheckResult> found;
    std::optional<MonotonicTime> nextAt;        // the next run; of a TTL its end
    std::optional<MonotonicTime> deregisterAt;  // while it is critical
    std::uint64_t run = 0;                      // the one under way; 0: none
    MonotonicTime startedAt{};
    Duration secondRun{};  // after the first one, while that has not ended
  };
  using Queue = std::set<std::pair<MonotonicTime, std::string>>;

  static void setTime(Queue& queue, const std::string& check, std::optional<MonotonicTime>& present,
                      std::optional<MonotonicTime> next);
  Queue& queueOf(const Check& check) { return check.known.spec.kind == CheckKind::Ttl ? lives_ : runs_; }
  void found(const std::string& name, Check& check, CheckResult result, MonotonicTime now);
  void judge(const std::string& name, Check& check, MonotonicTime now);

  const std::size_t runsAtOnce_;
  std::size_t running_ = 0;
  std::uint64_t lastRun_ = 0;
  std::map<std::string, Check> checks_;
  Queue runs_, lives_;             // by nextAt: checks to run, and those with a time to live
  Queue ends_;                     // by deregisterAt
  std::set<std::string> changed_;  // found is another status than the cluster has
};

}  // namespace clusterkit
