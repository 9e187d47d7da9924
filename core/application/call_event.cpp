#include "application/call_event.hpp"

#include "base/siphash.hpp"
#include "cluster/codec/event_json.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit {

FlatEvent callEvent(const ClusterState& state, MemberId self, const HookCall& call, std::uint64_t seq,
                    WallTime now) {
  const std::uint64_t parties =
      mixBits(mixBits(mixBits(self.value) ^ call.source.value) ^ call.partition.value);
  const bool opens = call.action == CallAction::Open;
  const EventId id =
      eventId(ClusterId(opens ? ~parties : parties), EventSeq(opens ? call.epoch.value : call.order.value));
  FlatEvent event;
  event.seq = seq;
  event.index = opens ? state.appliedIndex.value : call.order.value;
  event.epoch = state.mapEpoch().value;
  event.id.assign(id.begin(), id.end());
  event.type = eventTypeOf(call.action);
  event.subject = toString(call.partition);
  event.wallNs = now.time_since_epoch().count();
  JsonText json;
  json.beginObject().field("seq", seq).field("type", event.type).field("id", eventIdText(id));
  json.field("index", event.index).field("epoch", event.epoch).field("timestamp", rfc3339(now));
  json.field("partition_id", event.subject).field("partition_count", state.partitions->partitionCount());
  json.field("replication_factor", state.facts->replicationFactor);
  json.field("cluster_id", hex64(state.facts->id.value));
  json.field("target_node", state.nodeIdOf(self)).field("target", applicationAddress(state, self));
  if (call.source)
    json.field("source_node", state.nodeIdOf(call.source))
        .field("source", applicationAddress(state, call.source))
        .field("reason",
               call.isRecovery || mayHaveUnmergedData(state, self, call.partition) ? "recovery" : "move");
  event.json = json.endObject().take();
  return event;
}

std::string describeCall(const ClusterState& state, const HookCall& call) {
  if (call.action == CallAction::Drop) return "drop of " + toString(call.partition);
  if (call.action == CallAction::Open) return "open of " + toString(call.partition);
  return "copy of " + toString(call.partition) + " from " + std::string(state.nodeIdOf(call.source));
}

}  // namespace clusterkit
