// GET and POST /v1/rebalance, POST /v1/rebalance/pause, /resume, /cancel.
#include <algorithm>

#include "api/admin/routes.hpp"
#include "api/common/api_answers.hpp"
#include "api/common/list_size.hpp"
#include "api/common/state_reads.hpp"
#include "base/api_states.hpp"
#include "base/json_text.hpp"
#include "cluster/codec/event_json.hpp"
#include "cluster/model/copy_waits.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

RebalanceStatus rebalanceStatusOf(const ClusterState& state) {
  if (!state.rebalance) return RebalanceStatus::Idle;
  switch (state.rebalance->phase) {
    case RebalancePhase::Paused: return RebalanceStatus::Paused;
    case RebalancePhase::Running: break;
  }
  return RebalanceStatus::Running;
}

// Leaves the object open.
void beginRebalance(JsonText& json, const Rebalance& rebalance) {
  json.beginObject().field("plan", rebalance.plan.value).field("trigger", toString(rebalance.trigger));
  json.field("trigger_node_id", rebalance.triggerNode).field("handoff", toString(rebalance.handoff));
  json.field("started_at", rfc3339(rebalance.startedAt))
      .field("partitions_to_move", rebalance.partitionsToMove);
  json.field("partitions_moved", rebalance.partitionsMoved)
      .field("partitions_dropped", rebalance.partitionsDropped);
  if (rebalance.partitionsDeferred > 0) json.field("partitions_deferred", rebalance.partitionsDeferred);
  json.key("nodes_affected").beginArray();
  for (const NodeId& node : rebalance.nodesAffected) json.string(node);
  json.endArray();
}

// The conditions come with the leader's probes, so they may be older than the state.
void writeRebalanceWaits(JsonText& json, const ClusterState& state, const NodeConditions& news) {
  if (news.massFailure) {
    Owners down;
    for (const auto& entry : state.nodes)
      if (!isLive(entry.value->status) &&
          std::ranges::count(news.massFailure->nodes, entry.value->spec.member) > 0)
        down.push_back(entry.value->spec.member);
    const bool released = state.rebalance && state.rebalance->trigger == RebalanceTrigger::Manual;
    if (!released && !down.empty() && state.partitions->ownsAny(down.front())) {
      writeNodes(json.key("mass_failure").beginObject().key("nodes"), state, down);
      json.field("until", rfc3339(news.massFailure->until)).endObject();
    }
  }
  if (const std::vector<CopyWait> waits = copyWaits(state); !waits.empty()) {
    json.key("copy_waits").beginArray();
    for (const CopyWait& wait : waits) {
      json.beginObject().field("node", wait.node).field("kind", toString(wait.kind));
      json.field("message", wait.text()).flag("problem", wait.isProblem).endObject();
    }
    json.endArray();
  }
  if (news.awaitedSink && !state.pendingMoves.empty()) {
    json.key("awaited_sink").beginObject().field("node", state.nodeIdOf(news.awaitedSink->node));
    json.field("sink", news.awaitedSink->sink).field("backlog", news.awaitedSink->backlog);
    if (news.awaitedSink->unfiltered) json.flag("unfiltered", true);
    json.endObject();
  }
}

std::string stateJson(const ClusterState& state, const NodeConditions& news) {
  JsonText json;
  json.beginObject().field("state", toString(rebalanceStatusOf(state))).key("rebalance");
  if (state.rebalance) {
    beginRebalance(json, *state.rebalance);
    json.field("pending", state.pendingMoves.size()).key("handoffs").beginArray();
    for (const auto& entry : state.handoffs) {
      json.beginObject()
          .field("partition", toString(entry.value.partition))
          .field("id", entry.value.id.value);
      writeNodes(json.key("target"), state, entry.value.target);
      writeNodes(json.key("waiting"), state, entry.value.waiting);
      json.endObject();
    }
    json.endArray().endObject();
  } else {
    json.null();
  }
  json.key("last");
  if (state.lastRebalance) {
    beginRebalance(json, state.lastRebalance->rebalance);
    json.field("outcome", toString(state.lastRebalance->outcome));
    json.field("finished_at", rfc3339(state.lastRebalance->finishedAt)).endObject();
  } else {
    json.null();
  }
  writeRebalanceWaits(json, state, news);
  json.endObject();
  return json.take();
}

std::string planJson(const ClusterState& state, const RebalancePlan& plan) {
  JsonText json;
  json.beginObject().flag("dry_run", true).field("map_epoch", state.mapEpoch().value);
  json.field("partitions_to_move", plan.moves.size()).field("copies_moved", plan.copiesMoved());
  json.field("primaries_changed", plan.primariesChanged()).key("moves").beginArray();
  for (const Move& move : plan.moves) {
    json.beginObject().field("partition", toString(move.partition));
    writeNodes(json.key("from"), state, move.from);
    writeNodes(json.key("to"), state, move.to);
    writeNodes(json.key("copy_from"), state, move.copyFrom);
    json.endObject();
  }
  json.endArray().endObject();
  return json.take();
}

class RebalanceHandler {
 public:
  explicit RebalanceHandler(const Cluster& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void show(Call& call) const;
  void start(Call& call) const;
  void preview(Call& call) const;
  void control(Call& call, ControlRebalance::Action action) const;

  const Cluster& api_;
};

void RebalanceHandler::addTo(Router& router) {
  using Action = ControlRebalance::Action;
  router.add({Method::get, "/v1/rebalance", RequiredAccess::read(AccessArea::Nodes), 0,
              [this](Call& call) { show(call); }});
  router.add({Method::post, "/v1/rebalance", RequiredAccess::write(AccessArea::Nodes), 0,
              [this](Call& call) { start(call); }});
  const auto addControl = [&](const char* pattern, Action action) {
    router.add({Method::post, pattern, RequiredAccess::write(AccessArea::Nodes), 0,
                [this, action](Call& call) { control(call, action); }});
  };
  addControl("/v1/rebalance/pause", Action::Pause);
  addControl("/v1/rebalance/resume", Action::Resume);
  addControl("/v1/rebalance/cancel", Action::Cancel);
}

void RebalanceHandler::show(Call& call) const {
  const Query query(call.request.query, {"dry_run"});
  if (query.flag("dry_run")) return preview(call);
  const bool large = isLargeMap(api_.reader.state()->handoffs);
  respondWithList(api_, call.responder, large, [this](const ClusterState& state) {
    Response response = jsonResponse(stateJson(state, api_.local.node().news));
    response.position = positionOf(state);
    return response;
  });
}

void RebalanceHandler::preview(Call& call) const {
  // The plan arrives on the node loop.
  const auto planned = [this](Responder& responder, DutyResult answer) {
    const auto result = std::make_shared<const DutyResult>(std::move(answer));
    const auto write = [this, result](Responder& to) {
      to.respond(jsonResponse(planJson(*api_.reader.state(), facade::planIn(*result))));
    };
    if (!result->encoded.empty() || result->moves.size() > kMaxInlineEntries)
      responder.offload(write);
    else
      write(responder);
  };
  facade::previewRebalance(api_, clusterDeadline(), withAnswer<DutyResult>(call.responder, planned));
}

void RebalanceHandler::start(Call& call) const {
  const Query query(call.request.query, {"dry_run"});
  if (query.flag("dry_run")) return preview(call);
  WriteOptions options = writeOptions(call);
  facade::startRebalance(api_, std::move(options), answerWrite(call.responder, [](const Outcome& outcome) {
                           JsonText json;
                           json.beginObject().field("plan", outcome.index.value).endObject();
                           Response response = jsonResponse(json.take());
                           response.status = 202;
                           return response;
                         }));
}

void RebalanceHandler::control(Call& call, ControlRebalance::Action action) const {
  const Query query(call.request.query, {"plan"});
  ControlRebalance command;
  command.plan = LogIndex(query.number("plan").value_or(0));
  command.action = action;
  const auto respond = [this](const Outcome&) {
    return jsonResponse(stateJson(*api_.reader.state(), api_.local.node().news));
  };
  const bool large = isLargeMap(api_.reader.state()->handoffs);
  proposeFor(api_, call, command, respond, large);
}

}  // namespace

void addRebalanceRoutes(Router& router, const Backends& backends) {
  router.mount<RebalanceHandler>(backends.cluster);
}

}  // namespace clusterkit::http
