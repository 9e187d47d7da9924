// `clusterkit can-stop` tells whether the cluster can spare a node now, for rolling restarts.
#include <algorithm>
#include <chrono>
#include <utility>

#include "base/json_text.hpp"
#include "base/reported_state.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/node_access.hpp"
#include "cli/common/waiting.hpp"
#include "cluster/model/health.hpp"
#include "cluster/model/node.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

using namespace std::chrono_literals;

struct StopResult {
  bool canStop = false, permanent = false;
  std::string reason;

  static StopResult allowed(std::string why) { return {.canStop = true, .reason = std::move(why)}; }
  static StopResult notNow(std::string why) { return {.reason = std::move(why)}; }
  static StopResult notEver(std::string why) { return {.permanent = true, .reason = std::move(why)}; }
};

bool isNodeReady(const std::string& address, http::HttpClient& client) try {
  return clientFor(address, client.access(), {.connect = 2s, .answer = 2s, .whole = 2s})
             ->get("/ready")
             .status == 200;
} catch (const http::ClientError&) {
  return false;
}

// Version 0.4.0 and earlier ones cannot judge, but a rolling upgrade begins with them. Their rule is
// stricter: the cluster is healthy, and all other nodes are ready.
StopResult canStopByHealth(http::HttpClient& client, const std::string& id, const JsonBody& node) {
  const JsonBody status = answerIn(checked(client.get("/v1/status")));
  std::size_t others = 0;
  for (const JsonBody& other : listIn(answerIn(checked(client.get("/nodes?limit=1000"))), "nodes")) {
    if (cell(other, "id") == id || stateIn<NodeStatus>(other, "status") == NodeStatus::Left) continue;
    if (!isNodeReady(cell(other, "ip"), client))
      return StopResult::notNow("node " + cell(other, "id") + " is not ready");
    ++others;
  }
  if (others == 0) return StopResult::notEver("it is the only node of the cluster");
  const http::ClientAnswer response = client.get("/v1/cluster/settings");
  const JsonBody settings = answerIn(response.status == 200 ? response.body : "{}");
  const std::vector<std::string> voters = status.texts("voters");
  if (voters.size() < 3 && std::ranges::count(voters, id) > 0)
    return {.permanent = others == 1 || settings.number("max_voters").value_or(3) < 3,
            .reason = "the other voters are no quorum"};
  // A cluster with fewer nodes than copies is never healthy.
  const JsonBody cluster = status.requiredObject("cluster");
  const auto health = stateIn<HealthStatus>(cluster, "health");
  if (health == HealthStatus::Critical ||
      (health != HealthStatus::Healthy && settings.number("replication_factor").value_or(0) <= others + 1))
    return StopResult::notNow("the cluster is " + cell(cluster, "health") + "; see clusterkit check");
  const auto nodeStatus = stateIn<NodeStatus>(node, "status");
  if (settings.number("replication_factor") == 1U && nodeStatus != NodeStatus::Left)
    return {.permanent = nodeStatus != NodeStatus::Draining,
            .reason = "the replication factor is 1; drain it first"};
  return StopResult::allowed("all other nodes are ready");
}

StopResult askAboutStop(Reader& reader, const std::string& id) {
  const std::string target = "/v1/nodes/" + http::percentEncode(id);
  const http::ClientAnswer response = reader.get(target + "/can-stop");
  if (response.status == 404 || response.status == 501) {
    const JsonBody node = answerIn(checked(reader.get(target)));
    return canStopByHealth(reader.client(), id, node);
  }
  if (response.status == 429 || response.status > 501)
    return StopResult::notNow(reader.client().address() + " responds with status " +
                              std::to_string(response.status));
  const JsonBody body = answerIn(checked(response));
  return {body.flag("can_stop") == true, body.flag("permanent") == true, body.requiredText("reason")};
}

}  // namespace

void canStop(const Session& session, const Arguments& arguments) {
  const std::optional<Duration> timeout = parseWait(arguments);
  if (arguments.words().empty() && session.nodes.size() > 1)
    arguments.refuse("NODE is needed with several addresses");
  const std::string id =
      arguments.words().empty()
          ? cell(answerIn(checked(session.client.get("/v1/status"))).requiredObject("node"), "id")
          : arguments.word(0);
  Reader reader(session);
  StopResult result;
  waitUntil(timeout.value_or(Duration()), [&]() -> std::optional<Pending> {
    try {
      result = askAboutStop(reader, id);
    } catch (const http::ClientError& error) {
      if (!timeout) throw;
      // The node that is asked may be the one that has just restarted.
      result = StopResult::notNow(error.what());
    }
    return result.canStop || result.permanent ? std::nullopt : std::optional(Pending{result.reason});
  });
  if (session.output == Output::Json) {
    JsonText json;
    json.beginObject().field("node", id).flag("can_stop", result.canStop).flag("permanent", result.permanent);
    session.out.json(json.field("reason", result.reason).endObject().take());
  } else {
    const char* refusal = result.permanent ? " cannot stop without an outage: " : " must not stop now: ";
    session.out.line(id + (result.canStop ? " can stop: " : refusal) + result.reason);
  }
  if (!result.canStop) throw CommandFailed(1, "");
}

}  // namespace clusterkit::cli
