// The port of a sink plugin of either kind that runs in this process.
#pragma once

#include <cstdint>
#include <memory>

#include "events/abi_event.hpp"
#include "events/sink_port.hpp"
#include "host/instance/host_services.hpp"

namespace clusterkit {

FlatEvent flatten(const OutgoingEvent& out);

class PluginSink : public SinkPort {
 public:
  void deliver(OutgoingEvent event, Answered answered) final { take(flatten(event), std::move(answered)); }
  virtual void take(FlatEvent event, Answered answered) = 0;  // as deliver()
};

bool isSimpleSink(const ck_component& component);

// Creates the instance. `onFatal` runs on the loop, at most once. Throws PluginError.
std::unique_ptr<PluginSink> makePluginSink(const ck_component& component, const ck_config& config,
                                           HostParts parts, HostServices::FatalHandler onFatal,
                                           std::uint32_t concurrency);

}  // namespace clusterkit
