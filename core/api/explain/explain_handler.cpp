// GET /v1/explain explains the state of a partition, a node or a group's partition. GET
// /v1/partitions/{id}/owners has the history of a partition's owners.
#include <algorithm>
#include <optional>

#include "api/explain/routes.hpp"
#include "api/explain/situation.hpp"
#include "api/explain/time_text.hpp"
#include "base/text.hpp"
#include "cluster/codec/event_json.hpp"
#include "explain/past.hpp"
#include "explain/sentences.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

[[noreturn]] void refuseUnknown(std::string message) {
  throw RequestError(ErrorCode::notFound, std::move(message), Applied::no);
}

// Accepts "partition-7" and "7".
PartitionId namedPartition(const ClusterState& state, const std::string& text) {
  const auto partition = parsePartitionId(parseDecimal(text) ? "partition-" + text : text);
  if (!partition && !parseDecimal(text))
    refuseRequest("a partition is named like partition-7, not " + inQuotes(text));
  if (!partition || !state.partitions->contains(*partition))
    refuseUnknown("there is no partition " + inQuotes(text) + "; the cluster has partition-0 to partition-" +
                  std::to_string(state.partitions->partitionCount() - 1));
  return *partition;
}

void writeSince(JsonText& json, const std::optional<WallTime>& since) {
  if (since)
    json.field("since", rfc3339(*since));
  else
    json.key("since").null();
}

Response explanationResponse(const ClusterState& state, const char* kind,
                             const explain::Explanation& explanation) {
  JsonText json;
  json.beginObject()
      .field("subject", explanation.subject)
      .field("kind", kind)
      .field("summary", explanation.summary);
  writeSince(json, explanation.since);
  json.key("reasons").beginArray();
  for (const std::string& reason : explanation.reasons) json.string(reason);
  json.endArray().key("waiting").beginArray();
  for (const explain::Wait& wait : explanation.waiting) {
    writeSince(json.beginObject().field("for", wait.what), wait.since);
    json.field("remedy", wait.remedy).endObject();
  }
  Response response = jsonResponse(json.endArray().endObject().take());
  response.position = positionOf(state);
  return response;
}

struct Asked {
  std::optional<std::string> partition, node, group;
};

Response explainAsked(const explain::Situation& situation, const Asked& asked) {
  const ClusterState& state = situation.state;
  if (asked.node) {
    const NodeRecord* node = state.findNode(*asked.node);
    if (node == nullptr && state.departed.find(*asked.node) != nullptr)
      refuseUnknown("node " + inQuotes(*asked.node) + " was removed from the cluster");
    if (node == nullptr) refuseUnknown(explain::noSuch("node", *asked.node, explain::nodeIds(state)));
    return explanationResponse(state, "node", explainNode(situation, *node));
  }
  const std::string name = asked.partition.value_or("");
  if (!asked.group)
    return explanationResponse(state, "partition", explainPartition(situation, namedPartition(state, name)));
  const Group* group = state.groups.find(*asked.group);
  if (group == nullptr) refuseUnknown("there is no group " + inQuotes(*asked.group));
  const bool isNumber = group->kind == GroupKind::Numbered && parseDecimal(name);
  const GroupPartition* partition = state.findPartition(group->name, isNumber ? "partition-" + name : name);
  if (partition == nullptr)
    refuseUnknown("group " + inQuotes(group->name) + " has no partition " + inQuotes(name));
  return explanationResponse(state, "group_partition", explainGroupPartition(situation, *group, *partition));
}

void writeOwnerChange(JsonText& json, const std::vector<PastOwners>& changes, std::size_t at) {
  const PastOwners& change = changes[at];
  json.beginObject().field("at", rfc3339(change.at)).key("until");
  if (at == 0)
    json.null();
  else
    json.string(rfc3339(changes[at - 1].at));
  json.field("epoch", change.epoch.value)
      .field("primary", change.owners.empty() ? "" : change.owners.front());
  json.key("replicas").beginArray();
  for (std::size_t i = 1; i < change.owners.size(); ++i) json.string(change.owners[i]);
  json.endArray().field("reason", reasonOf(change));
  json.field("cause", explain::causeInWords(change, at + 1 < changes.size() ? &changes[at + 1] : nullptr));
  json.flag("certain", at == 0 || changes[at - 1].mark != HistoryMark::Restore).endObject();
}

void showOwners(const Cluster& cluster, Call& call) {
  const Query query(call.request.query, {"at"});
  const auto text = query.text("at");
  const auto when = text ? parseRfc3339(*text) : std::nullopt;
  if (text && !when)
    refuseRequest("at must be a time like 2026-01-31T12:03:00Z (write + as %2B), not " + inQuotes(*text));
  const auto state = cluster.reader.state();
  requireCluster(*state);
  const PartitionId partition = namedPartition(*state, call.path[0]);
  const OwnerHistory* history = state->ownerHistory.find(BigEndianKey(partition));
  const auto changes = history != nullptr ? changesIn(*history) : std::vector<PastOwners>();
  if (changes.empty()) refuseUnknown("the stored history of " + toString(partition) + " is damaged");
  std::size_t first = 0, end = changes.size();
  if (when) {
    while (first < end && changes[first].at > *when) ++first;
    if (first == end)
      refuseUnknown("the history of " + toString(partition) + " begins at " + rfc3339(changes.back().at));
    end = first + 1;
  }
  JsonText json;
  json.beginObject().field("partition", toString(partition)).key("changes").beginArray();
  for (std::size_t at = first; at < end; ++at) writeOwnerChange(json, changes, at);
  Response response = jsonResponse(json.endArray().endObject().take());
  response.position = positionOf(*state);
  call.responder.respond(std::move(response));
}

}  // namespace

void addExplainRoutes(Router& router, const Backends& backends, const std::shared_ptr<Inquiries>& inquiries) {
  const auto why = [&cluster = backends.cluster, inquiries](Call& call) {
    const Query query(call.request.query, {"partition", "node", "group"});
    const Asked asked{query.text("partition"), query.text("node"), query.text("group")};
    if (asked.partition.has_value() == asked.node.has_value() || (asked.node && asked.group))
      refuseRequest("name one subject: partition=P, node=N, or group=G&partition=P");
    answerInSituation(cluster, *inquiries, call.responder,
                      [asked](const explain::Situation& situation, const AbortSwitch&) {
                        return explainAsked(situation, asked);
                      });
  };
  router.add({Method::get, "/v1/explain", RequiredAccess::readOwners(), 0, why});
  router.add({Method::get, "/v1/partitions/{id}/owners", RequiredAccess::read(AccessArea::Nodes), 0,
              [&cluster = backends.cluster](Call& call) { showOwners(cluster, call); }});
}

}  // namespace clusterkit::http
