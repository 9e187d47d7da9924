#include "cluster/quota/event_retention.hpp"

namespace clusterkit {
namespace {

// The events that announce a failover or a rebalance, such as node_leave, come just before its partition
// events. The search is bounded because every write pays for it.
constexpr std::uint64_t kMaxLeadingEvents = 32;

bool leadsToPartitionEvent(const EventWindow& events) {
  for (std::uint64_t i = 0; i <= kMaxLeadingEvents && i < events.size(); ++i)
    if (isPartitionEvent(events.typeOf(EventSeq(events.oldest().value + i)))) return true;
  return false;
}

}  // namespace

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
  return slowest == nullptr || events.oldest() <= slowest->delivered || !leadsToPartitionEvent(events);
}

}  // namespace clusterkit
