// One run of a check, from its start to its result. [loop]
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include "runtime/event_loop.hpp"
#include "services/checks/check_result.hpp"
#include "services/checks/host_lookup.hpp"
#include "services/checks/script_run.hpp"
#include "services/spec/target_rules.hpp"

namespace clusterkit {

class CheckProbe {
 public:
  // Called once, never inside of the call that starts the probe. The probe may be destroyed before that, but not in it.
  using Done = std::function<void(CheckResult)>;
  virtual ~CheckProbe() = default;
};

// What the probes of a node use. What is referred to outlives them.
struct ProbeTools {
  EventLoop& loop;
  DescriptorWatch& descriptors;
  HostLookup& names;
  ScriptRuns& scripts;
  std::shared_ptr<const TargetRules> targets;
  std::string authorities;  // PEM file, of servers that speak TLS; empty: those of the system
  CheckPace pace;           // of this check
  bool keepsToServer;       // no redirect leads to another one
};

// For the kinds Tcp, Http and Grpc.
std::unique_ptr<CheckProbe> startSocketProbe(const ProbeTools& tools, const CheckSpec& check,
                                             CheckProbe::Done done);
// For the kind Script.
std::unique_ptr<CheckProbe> startScriptProbe(const ProbeTools& tools, const CheckSpec& check,
                                             CheckProbe::Done done);

inline std::string timeoutText(const CheckSpec& check) {
  return std::to_string(std::chrono::duration_cast<std::chrono::milliseconds>(check.timeout).count()) + " ms";
}

}  // namespace clusterkit
