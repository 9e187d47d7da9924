// POST /join: a node asks to become a member. POST /join/grace: a member asks for more time to come back.
#include "api/admin/routes.hpp"
#include "api/common/access_gate.hpp"
#include "api/common/api_answers.hpp"
#include "base/text.hpp"
#include "http/common/query.hpp"
#include "join/join_message.hpp"
#include "net/named_key.hpp"

namespace clusterkit::http {
namespace {

constexpr std::size_t kLargestJoin = 256 * 1024;

// Where a member's transport is, the consensus knows before the state does.
std::vector<JoinMember> membersOf(const ClusterState& state, const Membership& membership) {
  std::vector<JoinMember> all;
  for (const auto& entry : state.nodes) {
    const NodeSpec& node = entry.value->spec;
    JoinMember& member = all.emplace_back(
        JoinMember{node.id, node.member, node.httpAddress, node.transportAddress, node.transportKey});
    for (const Member& known : membership.members) {
      if (known.peer.member != node.member || known.peer.endpoint.empty()) continue;
      member.transportAddress = known.peer.endpoint;
      member.transportKey = known.peer.publicKey;
    }
  }
  return all;
}

// A member that has lost contact asks whether it still is one, and may report a new address.
bool isMemberOrRemoved(const ClusterState& state, const NodeSpec& node) {
  const NodeRecord* known = state.findNode(node.member);
  return known != nullptr ? known->spec.id == node.id && known->spec.transportKey == node.transportKey
                          : state.tombstones.find(BigEndianKey(node.member)) != nullptr;
}

class JoinHandler {
 public:
  JoinHandler(const Cluster& api, const AccessGate& gate) : api_(api), gate_(gate) {}
  void addTo(Router& router);

 private:
  void join(Call& call) const;
  void extendGrace(Call& call) const;
  void requireSamePlugins(const PluginNames& ofCandidate) const;

  const Cluster& api_;
  const AccessGate& gate_;
};

void JoinHandler::addTo(Router& router) {
  router.add({Method::post, "/join", RequiredAccess::anotherNode(), kLargestJoin,
              [this](Call& call) { join(call); }});
  router.add({Method::post, "/join/grace", RequiredAccess::anotherNode(), kLargestJoin,
              [this](Call& call) { extendGrace(call); }});
}

// This node compares them with its own: no request gets from it to a leader that has others.
void JoinHandler::requireSamePlugins(const PluginNames& ofCandidate) const {
  PluginNames own;
  for (const PluginView& plugin : api_.local.plugins()) own.note(plugin.kind, plugin.id, plugin.state);
  if (const auto mismatch = pluginMismatch("the node", ofCandidate, api_.local.node().id, own))
    throw RequestError(ErrorCode::conflict, "join refused: " + *mismatch, Applied::no);
}

// The node asks several times per second, because it does not know the grace period.
void JoinHandler::extendGrace(Call& call) const {
  const Query none(call.request.query, {});
  const std::string id = JsonBody(jsonIn(call.request)).requiredText("node");
  const auto state = api_.reader.state();
  requireCluster(*state);
  const NodeRecord* node = state->findNode(id);
  if (node == nullptr) throw RequestError(ErrorCode::notFound, "no node " + inQuotes(id), Applied::no);
  const Duration away = api_.local.node().wallTime - node->absentSince;
  const bool isRecent =
      state->rebalancePolicy && away >= Duration() && away < state->rebalancePolicy->grace / 8;
  // A node without a leader may have an old state, and must not keep the caller from asking another one.
  if ((isLive(node->status) || isRecent) && api_.reader.membership()->leader)
    return call.responder.respond(jsonResponse(R"({"success":true})"));
  proposeFor(api_, call, ExtendGrace{node->spec.member},
             [](const Outcome&) { return jsonResponse(R"({"success":true})"); });
}

void JoinHandler::join(Call& call) const {
  const Query none(call.request.query, {});
  const JsonBody body(jsonIn(call.request));
  JoinRequest request = parseJoinRequest(body);
  requireSamePlugins(pluginsInJoinRequest(body));
  if (!isMemberOrRemoved(*api_.reader.state(), request.node)) gate_.checkJoin(call.request);
  // A member without a name would be free to take any other.
  if (net::nameInKey(api_.local.node().transportKey) && !net::nameInKey(request.node.transportKey))
    throw RequestError(ErrorCode::conflict,
                       "join refused: plugins.transport: the node names no certificate, and this cluster's "
                       "transport needs one",
                       Applied::no);
  // It would wait for a leader in vain, and keep the candidate from asking the next seed.
  if (api_.local.node().role == ConsensusRole::NotStarted) requireCluster(*api_.reader.state());
  request.by = call.by;
  facade::join(api_, std::move(request), clusterDeadline(),
               answerTo<JoinAccepted>(call.responder, [this](JoinAccepted accepted) {
                 const auto state = api_.reader.state();
                 const auto membership = api_.reader.membership();
                 return jsonResponse(joinReplyBody({std::move(accepted), membersOf(*state, *membership),
                                                    membership->log, membership->shifted}));
               }));
}

}  // namespace

void addJoinRoutes(Router& router, const Backends& backends, const AccessGate& gate) {
  router.mount<JoinHandler>(backends.cluster, gate);
}

}  // namespace clusterkit::http
