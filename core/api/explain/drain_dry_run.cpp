// POST /v1/nodes/{id}/drain?dry_run=true tells how a drain would end, and is refused if the drain would be.
#include "api/explain/routes.hpp"
#include "api/explain/situation.hpp"
#include "explain/drain_forecast.hpp"

namespace clusterkit::http {
namespace {

std::string drainForecastJson(const NodeId& id, const explain::DrainForecast& drain,
                              const SharedEngineStatus& engine) {
  JsonText json;
  json.beginObject().flag("dry_run", true).field("node", id).field("partitions_to_move", drain.partitions);
  json.field("copies_dropped", drain.dropped)
      .field("live_nodes", drain.liveNodes)
      .field("copies", drain.copies);
  if (!engine || !engine->quorumOutside)
    json.field("disks_per_write", disksPerWrite(drain.voters, drain.liveNodes));
  else if (engine->copies != 0)
    json.field("disks_per_write", engine->copies);
  json.field("nodes_that_may_fail", drain.nodesThatMayFail);
  if (!drain.waitsFor.empty()) json.field("drain_waits_for", drain.waitsFor);
  return json.endObject().take();
}

}  // namespace

void respondWithDrainForecast(const Cluster& cluster, Inquiries& inquiries, Call& call) {
  const auto work = [&cluster, id = call.path[0]](explain::Situation situation, const AbortSwitch& abort) {
    const NodeRecord& node = requireNode(situation.state, id);
    const auto drain = forecastDrain(situation, node, prepareDryRun(cluster, situation, abort));
    if (!drain)
      throw RequestError(ErrorCode::noLeader, "no majority of the voters responds, so no node can be drained",
                         Applied::no);
    if (drain->refusal) throw RequestError(errorOf(*drain->refusal));
    return jsonResponse(drainForecastJson(id, *drain, cluster.local.node().engine));
  };
  answerInSituation(cluster, inquiries, call.responder, work);
}

}  // namespace clusterkit::http
