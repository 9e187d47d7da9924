// One run of a check, from its start to its result. [loop]
#pragma once

#include <functional>
#include <memory>

#include "runtime/event_loop.hpp"
#include "services/checks/check_result.hpp"
#include "services/checks/host_lookup.hpp"
#include "services/spec/target_rules.hpp"

namespace clusterkit {

class CheckProbe {
 public:
  // Called once, never inside of the call that starts the probe. The probe may be destroyed in it, or before it.
  using Done = std::function<void(CheckResult)>;
  virtual ~CheckProbe() = default;
};

// What all probes of a node use; outlives them.
struct ProbeTools {
  EventLoop& loop;
  DescriptorWatch& descriptors;
  HostLookup& names;
  std::shared_ptr<const TargetRules> targets;
  std::string authorities;  // PEM file, of servers that speak TLS; empty: those of the system
};

// For the kinds Http and Tcp.
std::unique_ptr<CheckProbe> startSocketProbe(const ProbeTools& tools, const CheckSpec& check,
                                             CheckProbe::Done done);
// For the kind Script.
std::unique_ptr<CheckProbe> startScriptProbe(const ProbeTools& tools, const CheckSpec& check,
                                             CheckProbe::Done done);

}  // namespace clusterkit
