// GET /livez, /readyz: the health of this node alone. They are served without TLS and without a token, so
// they reveal nothing else.
#include <algorithm>

#include "api/admin/routes.hpp"
#include "api/common/api_answers.hpp"
#include "base/units.hpp"
#include "facade/application_health.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

constexpr std::chrono::seconds kSilenceUntilDead{30};  // WatchdogSec of the Debian package
// A loop that is using the CPU, for example on a large state, gets this many times longer.
constexpr int kTimesLongerAtWork = 4;

void respondToProbe(Call& call, const char* field, const std::string& problem) {
  JsonText json;
  json.beginObject().flag(field, problem.empty());
  if (!problem.empty()) json.field("message", problem);
  Response response = jsonResponse(json.endObject().take());
  if (!problem.empty()) {
    response.status = 503;
    response.with("Retry-After", "1");
  }
  call.responder.respond(std::move(response));
}

std::string silenceText(const LoopPulse& pulse) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(pulse.silence).count();
  return "the node loop has been " + std::string(pulse.computes ? "busy with one task" : "blocked") +
         " for " + std::to_string(seconds) + " s";
}

Duration allowedSilence(const Query& query) {
  const auto text = query.text("silence");
  if (!text) return kSilenceUntilDead;
  const auto time = parseDuration(*text);
  if (!time || *time < std::chrono::seconds(1) || *time > std::chrono::hours(1))
    refuseRequest("silence must be a duration from 1s to 1h");
  return *time;
}

void probeLife(const Cluster& api, Call& call) {
  const Duration allowed = allowedSilence(Query(call.request.query, {"silence"}));
  const LoopPulse pulse = api.local.pulse();
  const bool hangs = pulse.silence > allowed * (pulse.computes ? kTimesLongerAtWork : 1);
  respondToProbe(call, "live", hangs ? silenceText(pulse) : "");
}

// A node with TLS or authentication does not reveal names to a client that has shown neither.
bool mayNameNodes(const Cluster& api, const ClusterState& state) {
  const auto certificates = api.local.certificates();
  const auto isForHttp = [](const auto& certificate) { return certificate.port == "http"; };
  return !state.accessClosed && std::none_of(certificates.begin(), certificates.end(), isForHttp);
}

std::string whyCannotServe(const Cluster& api) {
  const auto state = api.reader.state();
  const auto membership = api.reader.membership();
  const NodeView node = api.local.node();
  if (node.stall && node.isStalled()) {
    if (mayNameNodes(api, *state)) return stallText(*state, *membership, node);
    return describeStall(*node.stall,
                         {node.member, membership->leader, [](MemberId) { return std::string(); }});
  }
  // The other reasons of /ready may contain addresses.
  return whyNotReady(*state, state->partitions->partitionCount(), *membership, node)
             ? "this node cannot serve now; GET /ready says why"
             : "";
}

void probeReadiness(const Cluster& api, Call& call) {
  const bool withStore = Query(call.request.query, {"store"}).flag("store");
  std::string problem = whyCannotServe(api);
  if (problem.empty() && withStore)
    problem = whyApplicationIsNotInSync(*api.reader.state(), api.local.node());
  respondToProbe(call, "ready", problem);
}

}  // namespace

void addProbeRoutes(Router& router, const Backends& backends) {
  const Cluster& api = backends.cluster;
  router.addUrgent(
      {Method::get, "/livez", RequiredAccess::nothing(), 0, [&api](Call& call) { probeLife(api, call); }});
  router.addUrgent({Method::get, "/readyz", RequiredAccess::nothing(), 0,
                    [&api](Call& call) { probeReadiness(api, call); }});
}

}  // namespace clusterkit::http
