// A probe is one run of a check, from its start to its result.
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

// Start and destroy a CheckProbe on the loop of its ProbeTools. Destroying it cancels the run.
class CheckProbe {
 public:
  // This is called at most once, and never inside the call that starts the probe. It must not destroy the
  // probe.
  using Done = std::function<void(CheckResult)>;
  virtual ~CheckProbe() = default;
};

// ProbeTools holds what a probe needs. The referenced objects must outlive the probe.
struct ProbeTools {
  EventLoop& loop;
  DescriptorWatch& descriptors;
  HostLookup& names;
  ScriptRuns& scripts;
  std::shared_ptr<const TargetRules> targets;
  std::string authorities;  // This PEM file has the CAs for servers with TLS. Empty means the system's CAs.
  CheckPace pace;           // This is the pace of the check that is run.
  bool isOwnHost = false;   // See CheckRules::ownHostChecks.
};

// Starts a run of a check of the kind Tcp, Http or Grpc.
std::unique_ptr<CheckProbe> startSocketProbe(const ProbeTools& tools, const CheckSpec& check,
                                             CheckProbe::Done done);
// Starts a run of a check of the kind Script.
std::unique_ptr<CheckProbe> startScriptProbe(const ProbeTools& tools, const CheckSpec& check,
                                             CheckProbe::Done done);

inline std::string timeoutText(const CheckSpec& check) {
  return std::to_string(std::chrono::duration_cast<std::chrono::milliseconds>(check.timeout).count()) + " ms";
}

}  // namespace clusterkit
