// GET /cluster, /nodes, /partitions, /partitions/stats; /v1/nodes, /v1/partitions.
#include <algorithm>

#include "api/admin/routes.hpp"
#include "api/common/api_answers.hpp"
#include "api/common/topology_view.hpp"
#include "base/json_text.hpp"
#include "facade/cluster_health.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

constexpr std::uint64_t kDefaultPage = 50;
constexpr std::uint64_t kLargestPage = 1000;
constexpr std::uint64_t kLargestOffset = 1'000'000'000;

// A node that joins a restored cluster first has the state without itself. Its store would take that for a release.
void requireOwnRecord(const ClusterState& state, const NodeId& self) {
  if (state.findNode(self) == nullptr && state.stores.find(self) != nullptr)
    throw RequestError(ErrorCode::notReady, "this node is catching up with the cluster", Applied::no);
}

class ClusterHandler {
 public:
  ClusterHandler(const Cluster& api, TopologyCache& topology) : api_(api), topology_(topology) {}
  void addTo(Router& router);

 private:
  void cluster(Call& call) const;
  void nodes(Call& call) const;
  void partitions(Call& call) const;
  void partitionStats(Call& call) const;

  const Cluster& api_;
  TopologyCache& topology_;
};

void ClusterHandler::addTo(Router& router) {
  router.add({Method::get, "/cluster", RequiredAccess::read(AccessArea::Nodes), 0,
              [this](Call& call) { cluster(call); }});
  for (const std::string prefix : {"", "/v1"}) {
    router.add({Method::get, prefix + "/nodes", RequiredAccess::read(AccessArea::Nodes), 0,
                [this](Call& call) { nodes(call); }});
    router.add({Method::get, prefix + "/partitions", RequiredAccess::read(AccessArea::Nodes), 0,
                [this](Call& call) { partitions(call); }});
  }
  router.add({Method::get, "/partitions/stats", RequiredAccess::read(AccessArea::Nodes), 0,
              [this](Call& call) { partitionStats(call); }});
}

void ClusterHandler::cluster(Call& call) const {
  const Query none(call.request.query, {});
  const auto state = api_.reader.state();
  requireCluster(*state);
  if (tracksStores(*state)) requireOwnRecord(*state, api_.local.node().id);
  Response response = cachedResponse(topology_.of(*state).cluster(), call.request);
  response.position = positionOf(*state);
  call.responder.respond(std::move(response));
}

void ClusterHandler::partitions(Call& call) const {
  const Query none(call.request.query, {});
  const auto state = api_.reader.state();
  requireCluster(*state);
  Response response = cachedResponse(topology_.of(*state).partitions(), call.request);
  response.position = positionOf(*state);
  call.responder.respond(std::move(response));
}

void ClusterHandler::partitionStats(Call& call) const {
  const Query none(call.request.query, {});
  const auto state = api_.reader.state();
  requireCluster(*state);
  Response response;
  response.body = Body(topology_.of(*state).partitionStats());
  response.position = positionOf(*state);
  call.responder.respond(std::move(response));
}

void ClusterHandler::nodes(Call& call) const {
  const Query query(call.request.query, {"limit", "offset"});
  const std::uint64_t limit = query.number("limit", kDefaultPage, 1, kLargestPage);
  const std::uint64_t offset = query.number("offset", 0, 0, kLargestOffset);
  const auto state = api_.reader.state();
  requireCluster(*state);
  const auto membership = api_.reader.membership();
  const NodeView self = api_.local.node();
  std::string list;
  std::uint64_t at = 0;
  for (auto node = state->nodes.begin(); node && at < offset + limit; ++node, ++at) {
    if (at < offset) continue;
    if (!list.empty()) list += ',';
    list += nodeJson(*node->value, *membership);
    if (const auto none = whyNoPartitions(*state, *node->value, self.news)) {
      JsonText more;
      writeNoPartitions(more.beginObject(), *none);
      list.back() = ',';
      list += more.endObject().take().substr(1);
    }
  }
  const std::uint64_t total = state->nodes.size();
  const std::uint64_t next = std::max(at, offset);
  JsonText json;
  json.beginObject().field("total", total).field("offset", offset).field("limit", limit);
  json.flag("has_more", next < total).field("next_offset", next);
  // Otherwise all nodes give the same answer.
  if (!membership->leader) {
    json.flag("has_leader", false);
    writeAge(json, self);
  }
  json.endObject();
  Response response = jsonResponse("{\"nodes\":[" + list + "]," + json.take().substr(1));
  response.position = positionOf(*state);
  call.responder.respond(std::move(response));
}

}  // namespace

void addClusterRoutes(Router& router, const Backends& backends, TopologyCache& topology) {
  router.mount<ClusterHandler>(backends.cluster, topology);
}

}  // namespace clusterkit::http
