#include "clients/cpp/sharding/store_report_request.hpp"

#include "base/json_text.hpp"
#include "http/common/query.hpp"

namespace clusterkit {
namespace {

using IdOf = std::function<NodeId(MemberId)>;

std::string storePath(const NodeId& node) { return "/v1/nodes/" + http::percentEncode(node) + "/store"; }

void writeMarks(JsonText& json, const MarkList& marks) {
  json.field("partition_count", marks.partitionCount).key("nodes").beginArray();
  for (const NodeId& node : marks.nodes) json.string(node);
  json.endArray().key("marks").beginArray();
  for (const MarkList::Entry& mark : marks.entries) {
    json.beginObject().field("partition", mark.partition.value).field("cluster", hex64(mark.cluster.value));
    json.field("epoch", mark.epoch.value).field("holding", toString(mark.holding)).key("whole").beginArray();
    for (const std::uint32_t place : mark.whole) json.number(place);
    json.endArray().key("filling").beginArray();
    for (const std::uint32_t place : mark.filling) json.number(place);
    json.endArray().endObject();
  }
  json.endArray();
}

StoreReportRequest requestOf(const StartStore& start, const IdOf& idOf) {
  const std::string target =
      storePath(idOf(start.member)) + "?complete=" + (start.data == StoredData::Complete ? "true" : "false");
  JsonText json;
  json.beginObject().field("run", hex64(start.run)).field("cluster", hex64(start.cluster.value));
  if (start.after) json.field("after", *start.after);
  writeMarks(json, start.marks.value());
  return {target, json.endObject().take()};
}

StoreReportRequest requestOf(const ReportPartitionReady& ready, const IdOf& idOf) {
  JsonText json;
  json.beginObject().field("node", idOf(ready.member)).field("handoff", ready.handoff.value).endObject();
  return {"/v1/partitions/" + std::to_string(ready.partition.value) + "/ready", json.take()};
}

StoreReportRequest requestOf(const ReportPartitionsReady& batch, const IdOf& idOf) {
  JsonText json;
  json.beginObject().field("node", idOf(batch.member)).key("reports").beginArray();
  for (const ReadyCopy& copy : batch.copies)
    json.beginObject()
        .field("partition", copy.partition.value)
        .field("handoff", copy.handoff.value)
        .endObject();
  return {"/v1/partitions/ready", json.endArray().endObject().take()};
}

StoreReportRequest requestOf(const ReportStoreFailure& failure, const IdOf& idOf) {
  JsonText json;
  json.beginObject().field("run", hex64(failure.run)).field("problem", failure.problem);
  if (failure.state == StoreState::Running) json.flag("closing", true);
  return {storePath(idOf(failure.member)) + "/failure", json.endObject().take()};
}

StoreReportRequest requestOf(const ReportOwnerSync& sync, const IdOf& idOf) {
  JsonText json;
  json.beginObject().field("primary", idOf(sync.primary)).flag("in_sync", sync.inSync).endObject();
  return {storePath(idOf(sync.owner)) + "/sync", json.take()};
}

}  // namespace

StoreReportRequest requestFor(const StoreReport& report, const IdOf& idOf) {
  return std::visit([&idOf](const auto& kind) { return requestOf(kind, idOf); }, report);
}

StoreReportRequest heartbeatRequest(const NodeId& node, std::uint64_t run) {
  JsonText json;
  return {storePath(node) + "/heartbeat", json.beginObject().field("run", hex64(run)).endObject().take()};
}

}  // namespace clusterkit
