// Runs the checks of this node when they are due.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/lifetime.hpp"
#include "runtime/log.hpp"
#include "runtime/timer.hpp"
#include "services/checks/check_schedule.hpp"
#include "services/checks/probe.hpp"
#include "services/spec/check_rules.hpp"

namespace clusterkit {

// CheckRunner starts the probes that its CheckSchedule asks for. Use and destroy it on one loop.
class CheckRunner {
 public:
  // `news` is called at the end of a turn in which schedule() may have got changes or expired services.
  // `loop` and `log` must outlive the runner, and the loop must support descriptors.
  CheckRunner(EventLoop& loop, Log& log, std::function<void()> news);
  CheckRunner(const CheckRunner&) = delete;
  CheckRunner& operator=(const CheckRunner&) = delete;

  // Sets the rules and limits for runs that start from now on. Checks leave `otherFiles` descriptors to the
  // rest of the process, but at most half of the process's limit.
  void limit(const CheckRules& rules, std::uint64_t otherFiles);
  // Adds or updates a check. If its definition has changed, a run in progress is cancelled.
  void put(const CheckSchedule::Known& check);
  void remove(const std::string& check);
  // Records a report for a TTL check. Returns false if there is no such TTL check.
  bool report(const std::string& check, CheckResult result);
  CheckSchedule& schedule() { return schedule_; }

 private:
  void look();
  void startWhatIsDue();
  void start(const CheckSchedule::Run& run);
  void warnOfDelay(const std::string& reason);

  EventLoop& loop_;
  Log& log_;
  CheckRules rules_;
  const std::function<void()> news_;
  HostLookup names_;
  ScriptRuns scripts_;
  std::shared_ptr<const TargetRules> targets_ = std::make_shared<const TargetRules>();
  std::size_t descriptors_ = 0;  // The checks may use this many descriptors.
  CheckSchedule schedule_;
  std::map<std::string, std::unique_ptr<CheckProbe>> probes_;  // by check
  std::vector<std::unique_ptr<CheckProbe>> ended_;  // Finished probes are kept until the end of the turn.
  LoopTimer timer_;
  std::optional<MonotonicTime> warnedAt_;
  bool looking_ = false;
  Lifetime lifetime_;
};

}  // namespace clusterkit
