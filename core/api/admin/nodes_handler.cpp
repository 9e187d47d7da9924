// /v1/nodes/{id}: the node, its drain and removal.
#include "api/admin/routes.hpp"
#include "api/common/api_answers.hpp"
#include "api/common/endpoint_call.hpp"
#include "api/common/topology_view.hpp"
#include "base/text.hpp"
#include "cluster/codec/event_json.hpp"
#include "cluster/model/copy_waits.hpp"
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

// What is left of the cluster once the node has left.
std::string costOfDrain(const ClusterState& state, const Membership& membership, const NodeId& id,
                        const SharedEngineStatus& engine) {
  const NodeRecord* leaves = &requireNode(state, id);
  const std::vector<MemberId> voting = membership.all(MemberKind::Voter);
  std::size_t staying = 0, willing = 0, declining = 0;
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    if (&node == leaves || !isLive(node.status) || node.drainRequested) continue;
    ++staying;
    willing += node.nonVoter ? 0 : 1;
    declining += node.nonVoter && std::ranges::count(voting, node.spec.member) > 0 ? 1 : 0;
  }
  const std::size_t partitions = state.partitions->countOwnedBy(leaves->spec.member);
  JsonText json;
  json.beginObject().flag("dry_run", true).field("node", id).field("partitions_to_move", partitions);
  json.field("live_nodes", staying)
      .field("copies", std::min<std::size_t>(staying, state.facts->replicationFactor));
  if (engine && engine->quorumOutside) {
    if (engine->copies != 0) json.field("disks_per_write", engine->copies);
    json.field("nodes_that_may_fail", std::max<std::size_t>(staying, 1) - 1);
  } else {
    const std::size_t voters = votersAmong(willing, declining, state.facts->maxVoters);
    json.field("disks_per_write", disksPerWrite(voters, staying))
        .field("nodes_that_may_fail", (voters - 1) / 2);
  }
  return json.endObject().take();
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
  explicit NodesHandler(const Cluster& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void show(Call& call) const;
  template <class Change>
  void change(Call& call, const char* verb) const;
  void drain(Call& call) const;
  void undrain(Call& call) const;
  void remove(Call& call) const;
  MemberId memberOf(const NodeId& id) const;
  std::string describe(const NodeId& id) const;

  const Cluster& api_;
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
  if (const auto why = node->drainRequested ? whyDrainWaits(*state, node->spec.member) : ""; !why.empty())
    more.field("drain_waits_for", why);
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
  if (!query.flag("dry_run")) return change<DrainNode>(call, "drain");
  const auto state = api_.reader.state();
  requireCluster(*state);
  call.responder.respond(
      jsonResponse(costOfDrain(*state, *api_.reader.membership(), call.path[0], api_.local.node().engine)));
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

void addNodesRoutes(Router& router, const Backends& backends) {
  router.mount<NodesHandler>(backends.cluster);
  addCanStopRoute(router, backends);
}

}  // namespace clusterkit::http
