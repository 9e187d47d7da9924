// /v1/nodes/{id}: the node, its drain and removal.
#include "api/admin/routes.hpp"
#include "api/common/api_answers.hpp"
#include "api/common/endpoint_call.hpp"
#include "api/common/topology_view.hpp"
#include "api/explain/routes.hpp"
#include "base/text.hpp"
#include "cluster/apply/apply.hpp"
#include "cluster/codec/event_json.hpp"
#include "cluster/model/copy_waits.hpp"
#include "controller/members/drain_guard.hpp"
#include "facade/cluster_health.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

// Of a node that is no more, which change it was.
std::string gone(const NodeId& id, LogIndex index) {
  JsonText json;
  json.beginObject().field("node_id", id).field("index", index.value).endObject();
  return json.take();
}

void writeOwned(JsonText& json, const ClusterState& state, MemberId member) {
  std::vector<PartitionId> primaries, replicas;
  for (const PartitionId partition : state.partitions->ownedBy(member))
    (state.partitions->primaryOf(partition) == member ? primaries : replicas).push_back(partition);
  json.beginObject();
  for (const auto& [name, list] : {std::pair("primary", &primaries), std::pair("replica", &replicas)}) {
    json.key(name).beginArray();
    for (const PartitionId partition : *list) json.string(toString(partition));
    json.endArray();
  }
  json.endObject();
}

std::size_t countNotInSync(const ClusterState& state, MemberId member) {
  std::size_t count = 0;
  for (const auto& entry : state.copies)
    if (state.partitions->owns(member, entry.value.partition) &&
        std::ranges::count(entry.value.whole, member) == 0)
      ++count;
  return count;
}

class NodesHandler {
 public:
  NodesHandler(const Cluster& api, std::shared_ptr<Inquiries> inquiries)
      : api_(api), inquiries_(std::move(inquiries)) {}
  void addTo(Router& router);

 private:
  void show(Call& call) const;
  template <class Change>
  void change(Call& call, const char* verb) const;
  void drain(Call& call) const;
  void refuseEndlessDrain(Call& call) const;
  void undrain(Call& call) const;
  void remove(Call& call) const;
  MemberId memberOf(const NodeId& id) const;
  std::string describe(const NodeId& id) const;

  const Cluster& api_;
  const std::shared_ptr<Inquiries> inquiries_;
};

void NodesHandler::addTo(Router& router) {
  router.add({Method::get, "/v1/nodes/{id}", RequiredAccess::read(AccessArea::Nodes), 0,
              [this](Call& call) { show(call); }});
  router.add({Method::del, "/v1/nodes/{id}", RequiredAccess::write(AccessArea::Nodes), 0,
              [this](Call& call) { remove(call); }});
  router.add({Method::post, "/v1/nodes/{id}/drain", RequiredAccess::write(AccessArea::Nodes), 0,
              [this](Call& call) { drain(call); }});
  router.add({Method::post, "/v1/nodes/{id}/undrain", RequiredAccess::write(AccessArea::Nodes), 0,
              [this](Call& call) { undrain(call); }});
}

std::string NodesHandler::describe(const NodeId& id) const {
  const auto state = api_.reader.state();
  const NodeRecord* node = &requireNode(*state, id);
  JsonText more;
  more.beginObject().field("member", hex64(node->spec.member.value));
  more.field("transport_address", node->spec.transportAddress).field("version", node->spec.version);
  more.field("joined_at", rfc3339(node->joinedAt)).flag("drain_requested", node->drainRequested);
  writeOwned(more.key("partitions"), *state, node->spec.member);
  if (isSafe(*state)) more.field("partitions_not_in_sync", countNotInSync(*state, node->spec.member));
  if (node->drainRequested) {
    std::string why = whyDrainCannotEnd(*node, *api_.reader.membership(), *state);
    if (why.empty()) why = whyDrainWaits(*state, node->spec.member);
    if (!why.empty()) more.field("drain_waits_for", why);
  }
  if (const auto none = whyNoPartitions(*state, *node, api_.local.node().news))
    writeNoPartitions(more, *none);
  more.endObject();
  std::string text = nodeJson(*node, *api_.reader.membership());
  text.back() = ',';
  return text + more.take().substr(1);
}

void NodesHandler::show(Call& call) const {
  const Query none(call.request.query, {});
  call.responder.respond(jsonResponse(describe(call.path[0])));
}

// Of a request with a key the node may be gone by now because of it, or come back as another member: it is
// known by its text, as it was sent.
template <class Change>
void NodesHandler::change(Call& call, const char* verb) const {
  const NodeId& id = call.path[0];
  WriteOptions options = writeOptions(call);
  const NodeRecord* node = api_.reader.state()->findNode(id);
  if (node == nullptr) requireCurrentState(call);
  const MemberId member = node == nullptr && options.idempotency ? MemberId() : memberOf(id);
  if (options.idempotency) options.idempotency->request = std::string(verb) + " " + id;
  api_.proposer.propose(
      Change{member}, std::move(options), answerWrite(call.responder, [this, id](const Outcome& done) {
        const auto state = api_.reader.state();
        return jsonResponse(state->findNode(id) != nullptr ? describe(id) : gone(id, done.index));
      }));
}

MemberId NodesHandler::memberOf(const NodeId& id) const {
  return requireNode(*api_.reader.state(), id).spec.member;
}

void NodesHandler::drain(Call& call) const {
  const Query query(call.request.query, {"dry_run"});
  if (!query.flag("dry_run")) {
    refuseEndlessDrain(call);
    return change<DrainNode>(call, "drain");
  }
  requireNode(*api_.reader.state(), call.path[0]);
  respondWithDrainForecast(api_, *inquiries_, call);
}

// The replicated state does not say who votes, so apply cannot refuse this. A repeated request keeps its outcome.
void NodesHandler::refuseEndlessDrain(Call& call) const {
  const auto state = api_.reader.state();
  const NodeRecord* node = state->findNode(call.path[0]);
  if (node == nullptr || node->drainRequested) return;
  std::string why = whyDrainCannotEnd(*node, *api_.reader.membership(), *state);
  if (why.empty()) return;
  requireCurrentState(call);
  if (auto key = writeOptions(call).idempotency) {
    key->request = "drain " + call.path[0];
    if (outcomeOfRepeated(*state, *key)) return;
  }
  throw RequestError(errorOf(Outcome{OutcomeCode::LastNode, {}, 0, std::move(why)}));
}

void NodesHandler::undrain(Call& call) const {
  const Query none(call.request.query, {});
  change<UndrainNode>(call, "undrain");
}

void NodesHandler::remove(Call& call) const {
  const Query query(call.request.query, {"lose_last_copies"});
  const auto consent = query.flag("lose_last_copies") ? RemoveNode::Consent::LoseLastCopies
                                                      : RemoveNode::Consent::KeepLastCopies;
  const NodeId& id = call.path[0];
  WriteOptions options = writeOptions(call);
  if (!options.idempotency) memberOf(id);  // 404 at once; with a key, the node may be gone because of it
  facade::removeNode(api_, id, consent, std::move(options),
                     answerWrite(call.responder, [id](const Outcome& outcome) {
                       return jsonResponse(gone(id, outcome.index));
                     }));
}

}  // namespace

void addNodesRoutes(Router& router, const Backends& backends, std::shared_ptr<Inquiries> inquiries) {
  router.mount<NodesHandler>(backends.cluster, std::move(inquiries));
  addCanStopRoute(router, backends);
}

}  // namespace clusterkit::http
