// GET /nodes, /v1/nodes.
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

class ClusterHandler {
 public:
  explicit ClusterHandler(const Cluster& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void nodes(Call& call) const;

  const Cluster& api_;
};

void ClusterHandler::addTo(Router& router) {
  for (const char* path : {"/nodes", "/v1/nodes"})
    router.add(
        {Method::get, path, RequiredAccess::read(AccessArea::Nodes), 0, [this](Call& call) { nodes(call); }});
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

void addClusterRoutes(Router& router, const Backends& backends) {
  router.mount<ClusterHandler>(backends.cluster);
}

}  // namespace clusterkit::http
