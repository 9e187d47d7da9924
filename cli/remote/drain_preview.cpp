#include "cli/remote/drain_preview.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include "base/json_text.hpp"
#include "base/text.hpp"
#include "cli/output/words.hpp"
#include "cluster/model/service_moves.hpp"
#include "cluster/model/services.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

struct LostInstance {
  std::string service, id;
  bool passing = false;
  bool lastPassing = false;  // It is passing, and its service has no passing instance after the drain.
};

// Returns a field of a resource that the token may not read.
std::optional<std::string> optionalField(const Session& session, const std::string& target,
                                         const char* name) {
  const http::ClientAnswer response = session.client.get(target);
  return response.status == 200 ? answerIn(response.body).scalar(name) : std::nullopt;
}

// Removes the cluster-wide instances that another node takes over.
void dropMovingInstances(const Session& session, const std::string& id, std::vector<JsonBody>& instances) {
  const auto isClusterWide = [](const JsonBody& instance) { return instance.flag("cluster_wide") == true; };
  if (std::ranges::none_of(instances, isClusterWide)) return;
  ClusterState state;
  RebalancePolicy policy;
  policy.follow = optionalField(session, "/v1/rebalance/settings", "follow").value_or("");
  state.rebalancePolicy = policy;
  NodeRecord node;
  node.spec.httpAddress = optionalField(session, "/v1/nodes/" + http::percentEncode(id), "ip").value_or("");
  std::erase_if(instances, [&](const JsonBody& instance) {
    ServiceRecord service;
    service.spec.service = cell(instance, "service");
    service.spec.address = cell(instance, "address");
    service.clusterWide = isClusterWide(instance);
    for (const JsonBody& check : instance.objects("checks")) {
      CheckSpec& spec = service.checks.emplace_back().spec;
      spec.target = check.text("target").value_or("");
      if (check.text("kind") == toString(CheckKind::Script)) spec.kind = CheckKind::Script;
    }
    return isMovable(state, node, service);
  });
}

// Throws RequestRefused if the node does not list its services.
std::vector<LostInstance> lostInstances(const Session& session, const JsonBody& cost) {
  const std::string node = cell(cost, "node");
  const JsonBody all = answerIn(checked(session.client.get("/v1/services")));
  std::vector<JsonBody> instances = listIn(
      answerIn(checked(session.client.get("/v1/services?node=" + http::percentEncode(node)))), "instances");
  if (cost.requiredNumber("live_nodes") > 0) dropMovingInstances(session, node, instances);
  std::vector<LostInstance> lost;
  std::map<std::string, std::int64_t> stillPassing;
  for (const JsonBody& service : listIn(all, "services"))
    stillPassing[cell(service, "service")] = static_cast<std::int64_t>(service.requiredNumber("passing"));
  for (const JsonBody& instance : instances) {
    const std::string status = cell(instance, "status");
    if (status == toString(CheckStatus::Critical)) continue;
    lost.push_back(
        {cell(instance, "service"), cell(instance, "id"), status == toString(CheckStatus::Passing)});
    if (lost.back().passing) --stillPassing[lost.back().service];
  }
  for (LostInstance& one : lost) one.lastPassing = one.passing && stillPassing[one.service] <= 0;
  return lost;
}

std::string withInstances(const std::string& body, const std::vector<LostInstance>& lost) {
  JsonText json;
  json.beginArray();
  for (const LostInstance& one : lost)
    json.beginObject()
        .field("service", one.service)
        .field("id", one.id)
        .flag("last_passing", one.lastPassing)
        .endObject();
  return body.substr(0, body.rfind('}')) + ",\"critical_instances\":" + json.endArray().take() + "}";
}

void printCost(const Session& session, const JsonBody& cost) {
  const std::uint64_t mayFail = cost.requiredNumber("nodes_that_may_fail");
  session.out.line(cell(cost, "node") + " would give away " +
                   counted(cost.requiredNumber("partitions_to_move"), "partition") + ". Then:");
  session.out.line("  " + counted(cost.requiredNumber("live_nodes"), "node") + " left, with " +
                   counted(cost.requiredNumber("copies"), "copy", "copies") + " of each partition");
  if (const std::uint64_t dropped = cost.number("copies_dropped").value_or(0); dropped > 0)
    session.out.line("  " + counted(dropped, "copy is", "copies are") + " dropped, not moved");
  if (const auto disks = cost.number("disks_per_write"))
    session.out.line("  a write is acknowledged on " + counted(*disks, "disk"));
  session.out.line(mayFail == 0 ? Span("  no further node may fail", Tone::Warning)
                                : Span("  " + counted(mayFail, "further node") + " may fail"));
  if (const auto why = cost.text("drain_waits_for"))
    session.out.line(Span("  the drain does not end by itself: " + *why, Tone::Warning));
}

void printInstances(const Session& session, const std::vector<LostInstance>& lost) {
  if (lost.empty()) return;
  session.out.line("  " + counted(lost.size(), "service instance becomes", "service instances become") +
                   " critical:");
  for (const LostInstance& one : lost) {
    const std::string name = "    " + one.service + (one.id == one.service ? "" : " (" + one.id + ")");
    session.out.line(one.lastPassing
                         ? Span(name + ": the service has no passing instance left", Tone::Warning)
                         : Span(name));
  }
}

}  // namespace

void printDrainPreview(const Session& session, const std::string& body) {
  const JsonBody cost = answerIn(body);
  std::optional<std::vector<LostInstance>> lost;
  std::string refusal;
  try {
    lost = lostInstances(session, cost);
  } catch (const RequestRefused& error) {
    refusal = error.what();
  }
  if (session.forPeople()) {
    printCost(session, cost);
    if (lost) printInstances(session, *lost);
  } else {
    session.out.json(lost ? withInstances(body, *lost) : body);
  }
  if (!lost) say("the node's service instances become critical, but cannot be listed: " + oneLine(refusal));
}

}  // namespace clusterkit::cli
