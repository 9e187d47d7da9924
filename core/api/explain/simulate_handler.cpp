// POST /v1/simulate: what would happen if nodes failed, joined or were removed. It changes nothing.
#include <stdexcept>

#include "api/common/request_fields.hpp"
#include "api/explain/routes.hpp"
#include "api/explain/situation.hpp"
#include "explain/simulation.hpp"

namespace clusterkit::http {
namespace {

constexpr std::size_t kMaxWhatIfBody = 64 * 1024;

explain::WhatIf parseWhatIf(const JsonBody& body) {
  body.allowOnly({"remove", "add", "fail", "fail_zones"});
  explain::WhatIf changes{body.texts("remove"), {}, body.texts("fail"), body.texts("fail_zones")};
  for (const JsonBody& node : body.objects("add")) {
    node.allowOnly({"id", "weight", "zone"});
    changes.add.push_back(
        {node.requiredText("id"), parseCount(node, "weight").value_or(1), node.text("zone").value_or("")});
  }
  return changes;
}

void writeTexts(JsonText& json, const char* name, const std::vector<std::string>& texts) {
  json.key(name).beginArray();
  for (const std::string& text : texts) json.string(text);
  json.endArray();
}

void writePartitionNames(JsonText& json, const char* name, const std::vector<PartitionId>& partitions) {
  json.key(name).beginArray();
  for (const PartitionId partition : partitions) json.string(toString(partition));
  json.endArray();
}

void writeShare(JsonText& json, const char* name, const explain::Simulation::Share& share) {
  json.key(name).beginObject().field("primaries", share.primaries).field("copies", share.copies).endObject();
}

std::string simulationJson(const explain::Simulation& simulation) {
  JsonText json;
  writeTexts(json.beginObject().field("summary", simulation.summary), "findings", simulation.findings);
  json.field("copies_moved", simulation.copiesMoved);
  json.key("first_copy_after_ms")
      .integer(std::chrono::floor<std::chrono::milliseconds>(simulation.firstCopyAfter).count());
  json.key("moves").beginArray();
  for (const explain::Simulation::Move& move : simulation.moves) {
    writeTexts(json.beginObject().field("partition", toString(move.partition)), "from", move.from);
    writeTexts(json, "to", move.to);
    json.endObject();
  }
  json.endArray().key("nodes").beginArray();
  for (const explain::Simulation::Node& node : simulation.nodes) {
    json.beginObject().field("id", node.id).field("zone", node.zone).field("weight", node.weight);
    writeShare(json.field("change", node.change), "before", node.before);
    writeShare(json, "after", node.after);
    json.endObject();
  }
  writePartitionNames(json.endArray(), "offline", simulation.offline);
  writePartitionNames(json, "last_copies", simulation.lastCopies);
  return json.endObject().take();
}

Response simulationResponse(const Cluster& cluster, explain::Situation situation,
                            const explain::WhatIf& changes, const AbortSwitch& abort) try {
  const auto goesOn = prepareDryRun(cluster, situation, abort);
  Response response = jsonResponse(simulationJson(simulate(situation, changes, goesOn)));
  response.position = positionOf(situation.state);
  return response;
} catch (const std::invalid_argument& wrong) {
  refuseRequest(wrong.what());
}

}  // namespace

void addSimulateRoutes(Router& router, const Backends& backends,
                       const std::shared_ptr<Inquiries>& inquiries) {
  const auto whatIf = [&cluster = backends.cluster, inquiries](Call& call) {
    const Query none(call.request.query, {});
    const explain::WhatIf changes = parseWhatIf(JsonBody(jsonIn(call.request)));
    answerInSituation(cluster, *inquiries, call.responder,
                      [&cluster, changes](explain::Situation situation, const AbortSwitch& abort) {
                        return simulationResponse(cluster, std::move(situation), changes, abort);
                      });
  };
  router.add({Method::post, "/v1/simulate", RequiredAccess::read(AccessArea::Nodes), kMaxWhatIfBody, whatIf});
}

}  // namespace clusterkit::http
