// Runs the checks of this node at their time. [loop]
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "base/lifetime.hpp"
#include "services/checks/check_schedule.hpp"
#include "services/checks/probe.hpp"
#include "services/spec/check_rules.hpp"

namespace clusterkit {

class CheckRunner {
 public:
  // `news`: schedule() has changes or expired services. The loop outlives it, and waits for descriptors.
  CheckRunner(EventLoop& loop, const CheckRules& rules, std::function<void()> news);

  ~CheckRunner();
  CheckRunner(const CheckRunner&) = delete;
  CheckRunner& operator=(const CheckRunner&) = delete;

  void limit(const CheckRules& rules);  // for runs that begin from now on
  void put(const CheckSchedule::Known& check);
  void remove(const std::string& check);
  bool report(const std::string& check, CheckResult result);
  CheckSchedule& schedule() { return schedule_; }

 private:
  void look();
  void start(const CheckSchedule::Run& run);

  EventLoop& loop_;
  CheckRules rules_;
  const std::function<void()> news_;
  HostLookup names_;
  std::shared_ptr<const TargetRules> targets_;
  CheckSchedule schedule_;
  std::map<std::string, std::unique_ptr<CheckProbe>> probes_;  // by check
  TimerId timer_;
  bool looking_ = false;
  Lifetime lifetime_;
};

}  // namespace clusterkit
