// The port of a sink plugin that runs in this process, for both kinds of sink plugin.
#pragma once

#include <cstdint>
#include <memory>

#include "events/abi_event.hpp"
#include "events/sink_port.hpp"
#include "host/instance/host_services.hpp"

namespace clusterkit {

// Copies an event into plain values that do not refer to the cluster state.
FlatEvent flatten(const OutgoingEvent& out);

// PluginSink is the base of SimpleSink and AsyncSink. It follows the thread rules of SinkPort.
class PluginSink : public SinkPort {
 public:
  void deliver(OutgoingEvent event, Answered answered) final { take(flatten(event), std::move(answered)); }
  // Works like deliver(), for an event that is already flat. The process of an isolated sink calls this.
  virtual void take(FlatEvent event, Answered answered) = 0;
  void deliverBatch(std::vector<OutgoingEvent> events, Answered answered) final;
  virtual void takeBatch(std::vector<FlatEvent> events, Answered answered) {
    take(std::move(events.front()), std::move(answered));
  }
};

// Returns true for the kind CK_SINK_SIMPLE_KIND, whose `deliver` blocks.
bool isSimpleSink(const ck_component& component);

// Creates the plugin instance and its port. `onFatal` runs on the loop, at most once, if the plugin reports a
// fatal error. `concurrency` applies only to a simple sink. `component`, `config` and everything in `parts`
// must outlive the port. Throws PluginError if the instance cannot be created.
std::unique_ptr<PluginSink> makePluginSink(const ck_component& component, const ck_config& config,
                                           HostParts parts, HostServices::FatalHandler onFatal,
                                           std::uint32_t concurrency);

}  // namespace clusterkit
