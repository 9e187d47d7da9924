#include "api/api.hpp"

#include "api/admin/map_lease.hpp"
#include "api/common/age_header.hpp"
#include "api/common/api_answers.hpp"
#include "api/common/cluster_identity.hpp"
#include "api/common/endpoint_call.hpp"
#include "api/common/state_feed.hpp"
#include "api/data/routes.hpp"
#include "api/explain/routes.hpp"
#include "api/groups/routes.hpp"
#include "api/page/page.hpp"
#include "api/values/routes.hpp"
#include "cluster/codec/upgrade.hpp"
#include "http/common/client_headers.hpp"
#include "http/server/origin_check.hpp"

namespace clusterkit::http {
namespace {

// What a client's library may send where nothing is asked for: many write {} into every POST.
constexpr std::size_t kNoContent = 256;

bool takesContent(const Route& route) {
  return route.bodyLimit > 0 || route.method == Method::get || route.method == Method::del;
}

// These are the probes, the routes between nodes, and what an operator needs to watch a migration.
bool servesWhileMigrating(const Route& route) {
  return route.need.isNothing() || route.need.letsNodesIn() || route.pattern == "/metrics" ||
         route.pattern == "/v1/snapshot" || route.pattern == "/v1/upgrade";
}

}  // namespace

Api::Api(const Backends& backends, IpFormat ipFormat, std::shared_ptr<AccessControl> access,
         std::shared_ptr<Inquiries> inquiries)
    : cluster_(backends.cluster),
      gate_(cluster_.reader, access),
      topology_(cluster_.reader),
      meters_{access->limits} {
  if (!inquiries) inquiries = makeInquiries(backends, nullptr, access);
  addHealthRoutes(router_, backends, topology_);
  addProbeRoutes(router_, backends);
  addOpenApiRoutes(router_);
  addClusterRoutes(router_, backends);
  addMapRoutes(router_, backends, ipFormat);
  addConsensusRoutes(router_, backends);
  addMetricsRoutes(router_, backends, meters_);
  addLoadRoutes(router_, backends);
  addJoinRoutes(router_, backends, gate_);
  addKvRoutes(router_, backends);
  addWatchRoutes(router_, backends);
  addLookupRoutes(router_, backends, topology_);
  addStatusRoutes(router_, backends, gate_);
  addPartitionsRoutes(router_, backends);
  addRebalanceRoutes(router_, backends);
  addSettingsRoutes(router_, backends);
  addNodesRoutes(router_, backends, inquiries);
  addStoresRoutes(router_, backends);
  addEventsRoutes(router_, backends);
  addSessionsRoutes(router_, backends);
  addGroupsRoutes(router_, backends);
  addGroupChangesRoutes(router_, backends);
  addWorkersRoutes(router_, backends, access->limits);
  addSnapshotRoutes(router_, backends);
  addUpgradeRoutes(router_, backends);
  addAccessRoutes(router_, backends, gate_);
  addSinksRoutes(router_, backends);
  addProgramsRoutes(router_, backends);
  addReloadRoutes(router_, backends);
  addServicesRoutes(router_, backends);
  addInstancesRoutes(router_, backends);
  addLifecycleRoutes(router_, backends);
  addCheckRoutes(router_, gate_, inquiries);
  addExplainRoutes(router_, backends, inquiries);
  addSimulateRoutes(router_, backends, inquiries);
}

std::shared_ptr<Inquiries> Api::makeInquiries(const Backends& backends, const PeerClient* peers,
                                              const std::shared_ptr<AccessControl>& access) {
  return std::make_shared<Inquiries>(backends.cluster, peers, [backends, access] {
    return std::make_unique<Api>(backends, IpFormat::Address, access);
  });
}

void Api::attach(const HttpServer& server) {
  meters_.stats = &server.stats();
  wakeOnChanges(cluster_, server);
}

std::variant<BodyLimit, Response> Api::admit(const Request& head) {
  return admitBy(Freshness::Current, head);
}

std::optional<std::variant<BodyLimit, Response>> Api::tryAdmit(const Request& head) {
  try {
    return admitBy(Freshness::Unknown, head);
  } catch (const UnconfirmedRefusal&) {
    return std::nullopt;
  }
}

std::variant<BodyLimit, Response> Api::admitBy(Freshness freshness, const Request& head) {
  if (const auto refused = checkOrigin(head, gate_.control().settings.read()->hosts))
    return errorResponse(*refused);
  if (asksForPage(head)) return BodyLimit{0};
  auto found = router_.resolve(head);
  if (auto* refusal = std::get_if<Response>(&found)) return std::move(*refusal);
  const Route& route = *std::get<const Route*>(found);
  requireExpectedCluster(cluster_, route, head);
  gate_.check(route, head, freshness);
  if (const auto state = cluster_.reader.state(); isMigrating(*state) && !servesWhileMigrating(route))
    throw RequestError(ErrorCode::notReady, migrationText(*state), Applied::no);
  if (route.method == Method::del) return BodyLimit{kMaxIgnoredBody};
  return BodyLimit{takesContent(route) ? route.bodyLimit : kNoContent, route.urgent};
}

void Api::handle(const Request& request, Responder& responder) {
  if (asksForPage(request)) return responder.respond(pageResponseTo(request));
  auto found = router_.resolve(request);
  if (auto* refusal = std::get_if<Response>(&found)) return responder.respond(std::move(*refusal));
  const Route* route = std::get<const Route*>(found);
  if (metricsSink_ != nullptr) measure(*route, responder);
  const bool betweenNodes = memberGate_ != nullptr && gate_.isBetweenNodes(*route, request);
  if (betweenNodes && !memberGate_->admits(request, responder)) return;
  if (!takesContent(*route) && !request.body.empty() && request.body != "{}")
    refuseRequest("this request takes no content; send an empty body or {}");
  const std::vector<std::string> path = Router::parameters(*route, request.path);
  const bool nodeReads = betweenNodes && route->method == Method::get && memberGate_->hasSecret();
  const std::string by = nodeReads ? std::string(kByNode) : AccessGate::callerOf(*route, request);
  Call call{request, path, responder, by, route->need.ruleFor(request, path)};
  if (route->need.letsNodesIn())
    return route->endpoint(call);  // a join must be answered without a quorum, too
  if (route->need.isNothing() || !isClientAhead(cluster_, request))
    return callEndpoint(cluster_, route->endpoint, call, clusterDeadline());
  const auto afterBarrier = [this, route](Call& again) {
    requireCurrentState(again);  // The node may still be replaying its log.
    if (isClientAhead(cluster_, again.request) && mayReportOldCopy(cluster_, again) &&
        !gate_.isStranger(again.request))
      cluster_.local.reportOldCopy();
    route->endpoint(again);
  };
  callEndpoint(cluster_, afterBarrier, call, clusterDeadline());
}

// Not of polls and streams: they last as long as nothing happens.
void Api::measure(const Route& route, Responder& responder) {
  Timing*& timing = timings_[&route];
  if (timing == nullptr)
    timing = &metricsSink_->timing("clusterkit_http_request_seconds",
                                   "Time from a complete request to its response.",
                                   {{"method", nameOf(route.method)}, {"route", route.pattern}});
  responder.beforeAnswer([timing, since = std::chrono::steady_clock::now()](Response&) {
    timing->observe(std::chrono::duration<double>(std::chrono::steady_clock::now() - since).count());
  });
}

// Only a client that has passed the access gate learns the addresses of the members.
void Api::addHeaders(const Request& request, Response& response) const {
  bool listsMembers = false;
  if ((response.status < 400 || response.status == 404) && request.headers.find(kMembersHeader) != nullptr) {
    const Router::Match found = router_.match(request.method, request.path);
    const auto* route = std::get_if<const Route*>(&found);
    listsMembers = route != nullptr && !(*route)->need.isNothing();
  }
  addClusterHeaders(cluster_, listsMembers, response);
  addAgeHeader(cluster_, request, response);
  if (request.path == "/v1/map") addLeaseHeaders(cluster_, Duration(), response);
}

Position Api::position() const { return positionOf(*cluster_.reader.state()); }

}  // namespace clusterkit::http
