// GET /v1/upgrade lists the nodes that have to be upgraded before the cluster uses new features. POST
// /v1/upgrade/finish activates those features.
#include <algorithm>

#include "api/admin/routes.hpp"
#include "api/common/api_answers.hpp"
#include "cluster/codec/upgrade.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

std::string upgradeJson(const ClusterState& state) {
  const FeatureLevel newest = newestLevel(state);
  JsonText json;
  json.beginObject().field("level", state.level).field("possible", commonLevel(state));
  json.field("newest", newest).key("nodes").beginArray();
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    json.beginObject().field("id", node.spec.id).field("version", node.spec.version);
    json.field("level", levelOf(node.spec.version)).field("status", toString(node.status)).endObject();
  }
  json.endArray().endObject();
  return json.take();
}

class UpgradeHandler {
 public:
  explicit UpgradeHandler(const Cluster& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void show(Call& call) const;
  void finish(Call& call) const;

  const Cluster& api_;
};

void UpgradeHandler::addTo(Router& router) {
  router.add({Method::get, "/v1/upgrade", RequiredAccess::read(AccessArea::Nodes), 0,
              [this](Call& call) { show(call); }});
  router.add({Method::post, "/v1/upgrade/finish", RequiredAccess::write(AccessArea::Admin), 0,
              [this](Call& call) { finish(call); }});
}

void UpgradeHandler::show(Call& call) const {
  const Query none(call.request.query, {});
  const auto state = api_.reader.state();
  requireCluster(*state);
  Response response = jsonResponse(upgradeJson(*state));
  response.position = positionOf(*state);
  call.responder.respond(std::move(response));
}

// The state must be as new as the leader's. Otherwise a node that was just upgraded would cause a refusal.
void UpgradeHandler::finish(Call& call) const {
  const Query none(call.request.query, {});
  const auto ask = [this, options = withoutKey(call)](Responder& responder, LogIndex) {
    const auto state = api_.reader.state();
    if (const auto refusal = notYet(*state, RaiseLevel{newestLevel(*state)}))
      throw RequestError(errorOf(*refusal));
    facade::finishUpgrade(api_, options, answerWrite(responder, [this](const Outcome&) {
                            return jsonResponse(upgradeJson(*api_.reader.state()));
                          }));
  };
  api_.proposer.readBarrier(clusterDeadline(), withAnswer<LogIndex>(call.responder, ask));
}

}  // namespace

void addUpgradeRoutes(Router& router, const Backends& backends) {
  router.mount<UpgradeHandler>(backends.cluster);
}

}  // namespace clusterkit::http
