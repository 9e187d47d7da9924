#include "cluster/quota/event_retention.hpp"

namespace clusterkit {

bool isPartitionEvent(std::size_t type) {
  const std::string_view typeName = eventTypes()[type];
  return typeName == "partition_change" || typeName == "partition_ready" || typeName == "partition_released";
}

bool hasSurplusEvents(const ClusterState& state) {
  const EventWindow& events = state.events;
  const std::size_t retain = state.facts->eventsRetain;
  if (events.size() <= retain) return false;
  if (state.level < kSinkRetentionLevel || events.size() > retain + kMaxExtraEvents) return true;
  const SinkCursor* slowest = state.sinkCursors.find(kSlowestSinkCursor);
  return slowest == nullptr || events.oldest() <= slowest->delivered ||
         !isPartitionEvent(events.typeOf(events.oldest()));
}

}  // namespace clusterkit
