// GET /health, /ready, /health/detailed.
#include "api/admin/consensus_json.hpp"
#include "api/admin/routes.hpp"
#include "api/common/api_answers.hpp"
#include "api/common/list_size.hpp"
#include "api/common/state_reads.hpp"
#include "api/common/topology_view.hpp"
#include "base/json_text.hpp"
#include "facade/cluster_health.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

void health(Call& call) {
  const Query none(call.request.query, {});
  call.responder.respond(jsonResponse(R"({"success":true,"message":"healthy"})"));
}

// "1h2m3.5s"
std::string durationText(std::chrono::milliseconds duration) {
  using namespace std::chrono;
  const hh_mm_ss parts(duration);
  std::string text;
  if (parts.hours().count() > 0) text += std::to_string(parts.hours().count()) + "h";
  if (duration >= minutes(1)) text += std::to_string(parts.minutes().count()) + "m";
  text += std::to_string(parts.seconds().count());
  if (const auto rest = parts.subseconds().count(); rest != 0) {
    std::string digits = std::to_string(1000 + rest).substr(1);
    text += "." + digits.substr(0, digits.find_last_not_of('0') + 1);
  }
  return text + "s";
}

class HealthHandler {
 public:
  HealthHandler(const Cluster& api, TopologyCache& topology) : api_(api), topology_(topology) {}
  void addTo(Router& router);

 private:
  void ready(Call& call) const;
  void detailed(Call& call) const;
  Response details(const ClusterState& state) const;

  const Cluster& api_;
  TopologyCache& topology_;
};

void HealthHandler::addTo(Router& router) {
  router.addUrgent({Method::get, "/health", RequiredAccess::nothing(), 0, health});
  router.addUrgent(
      {Method::get, "/ready", RequiredAccess::nothing(), 0, [this](Call& call) { ready(call); }});
  router.add({Method::get, "/health/detailed", RequiredAccess::read(AccessArea::Nodes), 0,
              [this](Call& call) { detailed(call); }});
}

void HealthHandler::ready(Call& call) const {
  const Query none(call.request.query, {});
  const auto state = api_.reader.state();
  const std::uint32_t count = state->partitions->partitionCount();
  const std::uint32_t valid = topology_.livePrimaries(*state);
  const NodeView node = api_.local.node();
  const std::optional<std::string> problem = whyNotReady(*state, valid, *api_.reader.membership(), node);
  JsonText json;
  json.beginObject().flag("ready", !problem).field("nodes", state->nodes.size());
  json.field("partitions", count).field("valid_partitions", valid);
  if (problem) json.field("message", *problem);
  writeWarnings(json, node);
  json.endObject();
  Response response = jsonResponse(json.take());
  if (problem) {
    response.status = 503;
    response.with("Retry-After", "1");
  }
  response.position = positionOf(*state);
  call.responder.respond(std::move(response));
}

void HealthHandler::detailed(Call& call) const {
  const Query none(call.request.query, {});
  const bool large = isLargeMap(api_.reader.state()->copies);
  respondWithList(api_, call.responder, large, [this](const ClusterState& state) { return details(state); });
}

Response HealthHandler::details(const ClusterState& state) const {
  const NodeView node = api_.local.node();
  const ClusterHealth& health = state.health;
  const auto membership = api_.reader.membership();
  const std::vector<std::string> reasons = healthReasons(state, *membership, node);
  const HealthStatus status = healthSeenBy(state, *membership, node);
  JsonText json;
  json.beginObject().flag("healthy", reasons.empty() && status == HealthStatus::Healthy);
  json.field("node_id", node.id).field("node_name", node.name);
  json.flag("is_leader", node.role == ConsensusRole::Leader);
  json.field("node_count", state.nodes.size()).field("partition_count", state.partitions->partitionCount());
  json.field("raft_state", raftStateName(node.role));
  writeLastSync(json, node);
  writeAge(json, node);
  json.field("uptime", durationText(node.uptime));
  writeEngine(json, state, node);
  writeServing(json, state, *membership, node);
  json.key("cluster").beginObject().field("status", toString(status));
  json.field("healthy_nodes", health.healthyNodes).field("total_nodes", health.totalNodes);
  json.key("unhealthy_node_ids").beginArray();
  for (const std::string& id : health.unhealthyNodeIds) json.string(id);
  json.endArray().field("partitions_offline", health.partitionsOffline);
  if (const auto disks = disksPerWriteNow(state, *membership, node)) json.field("disks_per_write", *disks);
  json.field("partitions_under_replicated", health.partitionsUnderReplicated);
  json.key("reasons").beginArray();
  for (const std::string& reason : reasons) json.string(reason);
  json.endArray().endObject().endObject();
  return jsonResponse(json.take());
}

}  // namespace

void addHealthRoutes(Router& router, const Backends& backends, TopologyCache& topology) {
  router.mount<HealthHandler>(backends.cluster, topology);
}

}  // namespace clusterkit::http
