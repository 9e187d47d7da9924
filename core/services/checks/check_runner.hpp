// Runs the checks of this node at their time. [loop]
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

class CheckRunner {
 public:
  // `news`: schedule() has changes or expired services. Loop and log outlive it, and the loop waits for descriptors.
  CheckRunner(EventLoop& loop, Log& log, std::function<void()> news);
  CheckRunner(const CheckRunner&) = delete;
  CheckRunner& operator=(const CheckRunner&) = delete;

  // For runs that begin from now on. Checks leave `otherFiles` descriptors to the rest of the process, but at most half of
  // the process's limit.
  void limit(const CheckRules& rules, std::uint64_t otherFiles);
  void keepToServers(bool keep) { keepsToServers_ = keep; }  // redirects to other servers are critical then
  void put(const CheckSchedule::Known& check);
  void remove(const std::string& check);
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
  std::size_t descriptors_ = 0;  // for checks
  CheckSchedule schedule_;
  std::map<std::string, std::unique_ptr<CheckProbe>> probes_;  // by check
  std::vector<std::unique_ptr<CheckProbe>> ended_;             // until the end of the turn
  LoopTimer timer_;
  std::optional<MonotonicTime> warnedAt_;
  bool looking_ = false, keepsToServers_ = false;
  Lifetime lifetime_;
};

}  // namespace clusterkit
