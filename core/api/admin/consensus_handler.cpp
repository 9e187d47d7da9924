// GET /consensus/leader, /consensus/stats; POST /v1/consensus/transfer.
#include <algorithm>

#include "api/admin/routes.hpp"
#include "api/common/api_answers.hpp"
#include "cluster/codec/event_json.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

class ConsensusHandler {
 public:
  explicit ConsensusHandler(const Cluster& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void leader(Call& call) const;
  void stats(Call& call) const;
  void transfer(Call& call) const;

  const Cluster& api_;
};

void ConsensusHandler::addTo(Router& router) {
  router.add({Method::get, "/consensus/leader", RequiredAccess::read(AccessArea::Nodes), 0,
              [this](Call& call) { leader(call); }});
  router.add({Method::get, "/consensus/stats", RequiredAccess::read(AccessArea::Nodes), 0,
              [this](Call& call) { stats(call); }});
  router.add({Method::post, "/v1/consensus/transfer", RequiredAccess::write(AccessArea::Admin), 0,
              [this](Call& call) { transfer(call); }});
}

void ConsensusHandler::leader(Call& call) const {
  const Query none(call.request.query, {});
  const auto state = api_.reader.state();
  const auto membership = api_.reader.membership();
  const NodeRecord* leader = state->findNode(membership->leader);
  if (leader == nullptr) throw RequestError(ErrorCode::notFound, "no leader elected");
  const NodeView node = api_.local.node();
  // The log's own record of the election is the same on every node; until it is applied, what this node saw.
  const bool recorded =
      state->leader && state->leader->member == membership->leader && state->leader->term == node.term;
  JsonText json;
  json.beginObject().field("leader_id", leader->spec.id).field("leader_name", leader->spec.name);
  json.field("leader_ip", leader->spec.httpAddress).field("term", node.term.value);
  json.field("elected_at", rfc3339(recorded ? state->leader->electedAt : membership->leaderSince))
      .endObject();
  call.responder.respond(jsonResponse(json.take()));
}

void ConsensusHandler::stats(Call& call) const {
  const Query none(call.request.query, {});
  const auto state = api_.reader.state();
  const auto membership = api_.reader.membership();
  const NodeView node = api_.local.node();
  const std::vector<MemberId> peers = membership->mayLead();
  const auto others =
      peers.size() - static_cast<std::size_t>(std::count(peers.begin(), peers.end(), node.member));
  JsonText json;
  json.beginObject().field("state", raftStateName(node.role)).field("term", node.term.value);
  json.field("last_log_index", node.lastIndex.value).field("last_log_term", node.lastTerm.value);
  json.field("commit_index", node.commitIndex.value).field("applied_index", node.appliedIndex.value);
  json.field("num_peers", others).field("leader", state->nodeIdOf(membership->leader));
  json.field("num_learners", membership->mayNotLead().size()).endObject();
  call.responder.respond(jsonResponse(json.take()));
}

void ConsensusHandler::transfer(Call& call) const {
  const Query query(call.request.query, {"to"});
  auto to = query.text("to");
  if (to) requireNode(*api_.reader.state(), *to);
  facade::transferLeadership(api_, std::move(to), withoutKey(call),
                             answerTo<MemberId>(call.responder, [this](MemberId leader) {
                               const auto state = api_.reader.state();
                               JsonText json;
                               json.beginObject().field("leader_id", state->nodeIdOf(leader)).endObject();
                               return jsonResponse(json.take());
                             }));
}

}  // namespace

void addConsensusRoutes(Router& router, const Backends& backends) {
  router.mount<ConsensusHandler>(backends.cluster);
}

}  // namespace clusterkit::http
