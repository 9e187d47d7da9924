#include "events/plugin_sink.hpp"

#include <string_view>
#include <utility>

#include "events/async_sink.hpp"
#include "events/simple_sink.hpp"

namespace clusterkit {

FlatEvent flatten(const OutgoingEvent& out) {
  if (out.local) {
    FlatEvent local = *out.local;
    local.attempt = out.attempt;
    local.deadline = out.deadline;
    return local;
  }
  const ClusterEvent& event = *out.event;
  return {.seq = event.seq.value,
          .index = event.index.value,
          .epoch = event.epoch.value,
          .id = std::string(event.id.begin(), event.id.end()),
          .type = std::string(eventType(event.body)),
          .subject = eventSubject(event.body),
          .json = *out.json,
          .wallNs = event.stamp.time_since_epoch().count(),
          .attempt = out.attempt,
          .deadline = out.deadline};
}

void PluginSink::deliverBatch(std::vector<OutgoingEvent> events, Answered answered) {
  std::vector<FlatEvent> flat;
  flat.reserve(events.size());
  for (const OutgoingEvent& event : events) flat.push_back(flatten(event));
  takeBatch(std::move(flat), std::move(answered));
}

bool isSimpleSink(const ck_component& component) {
  return std::string_view(component.kind) == CK_SINK_SIMPLE_KIND;
}

std::unique_ptr<PluginSink> makePluginSink(const ck_component& component, const ck_config& config,
                                           HostParts parts, HostServices::FatalHandler onFatal,
                                           std::uint32_t concurrency) {
  if (isSimpleSink(component))
    return std::make_unique<SimpleSink>(component, config, parts, std::move(onFatal), concurrency);
  return std::make_unique<AsyncSink>(component, config, parts, std::move(onFatal));
}

}  // namespace clusterkit
