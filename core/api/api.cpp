#include "api/api.hpp"

#include "api/common/api_answers.hpp"
#include "http/server/origin_check.hpp"

namespace clusterkit::http {
namespace {

// What a client's library may send where nothing is asked for: many write {} into every POST.
constexpr std::size_t kNoContent = 256;

bool takesContent(const Route& route) { return route.bodyLimit > 0 || route.method == Method::get; }

}  // namespace

Api::Api(ClusterApi& cluster, std::vector<std::string> allowedHosts, IpFormat ipFormat,
         std::shared_ptr<AccessControl> access)
    : cluster_(cluster),
      allowedHosts_(std::make_unique<const std::vector<std::string>>(std::move(allowedHosts))),
      gate_(cluster, access),
      topology_(cluster, ipFormat),
      health_(cluster, topology_),
      clusterHandler_(cluster, topology_),
      consensus_(cluster),
      metrics_(cluster, access->limits),
      join_(cluster),
      kv_(cluster),
      lookup_(cluster, topology_),
      status_(cluster),
      partitions_(cluster),
      rebalance_(cluster),
      rebalanceSettings_(cluster, rebalanceSettings()),
      clusterSettings_(cluster, clusterSettings()),
      nodes_(cluster),
      stores_(cluster),
      events_(cluster),
      sessions_(cluster),
      snapshot_(cluster),
      upgrade_(cluster),
      accessHandler_(cluster) {
  health_.addTo(router_);
  clusterHandler_.addTo(router_);
  consensus_.addTo(router_);
  metrics_.addTo(router_);
  join_.addTo(router_);
  kv_.addTo(router_);
  lookup_.addTo(router_);
  status_.addTo(router_);
  partitions_.addTo(router_);
  rebalance_.addTo(router_);
  rebalanceSettings_.addTo(router_);
  clusterSettings_.addTo(router_);
  nodes_.addTo(router_);
  stores_.addTo(router_);
  events_.addTo(router_);
  sessions_.addTo(router_);
  snapshot_.addTo(router_);
  upgrade_.addTo(router_);
  accessHandler_.addTo(router_);
}

void Api::allowHosts(std::vector<std::string> names) {
  allowedHosts_.publish(std::make_unique<const std::vector<std::string>>(std::move(names)));
}

void Api::attach(const HttpServer& server) {
  metrics_.watch(server.stats());
  cluster_.onEvents(server.signaller());
}

std::variant<BodyLimit, Response> Api::admit(const Request& head) {
  if (const auto refused = checkOrigin(head, *allowedHosts_.read())) return errorResponse(*refused);
  auto found = router_.resolve(head);
  if (auto* refusal = std::get_if<Response>(&found)) return std::move(*refusal);
  const Route& route = *std::get<const Route*>(found);
  gate_.check(route, head);
  return BodyLimit{takesContent(route) ? route.bodyLimit : kNoContent};
}

void Api::handle(const Request& request, Responder& responder) {
  auto found = router_.resolve(request);
  if (auto* refusal = std::get_if<Response>(&found)) return responder.respond(std::move(*refusal));
  const Route* route = std::get<const Route*>(found);
  if (metricsSink_ != nullptr) measure(*route, responder);
  const bool betweenNodes = memberGate_ != nullptr && gate_.isBetweenNodes(*route, request);
  if (betweenNodes && !memberGate_->admits(request, responder)) return;
  if (!takesContent(*route) && !request.body.empty() && request.body != "{}")
    refuseRequest("this request takes no content; allowed is an empty body or {}");
  const std::vector<std::string> path = Router::parameters(*route, request.path);
  const std::string by = AccessGate::callerOf(*route, request);
  Call call{request, path, responder, by, route->need.ruleFor(request, path)};
  route->endpoint(call);
}

// Not of polls and streams: they last as long as nothing happens.
void Api::measure(const Route& route, Responder& responder) {
  Timing*& timing = timings_[&route];
  if (timing == nullptr)
    timing = &metricsSink_->timing("clusterkit_http_request_seconds", "From a whole request to its answer.",
                                   {{"method", nameOf(route.method)}, {"route", route.pattern}});
  responder.beforeAnswer([timing, since = std::chrono::steady_clock::now()](Response&) {
    timing->observe(std::chrono::duration<double>(std::chrono::steady_clock::now() - since).count());
  });
}

Position Api::position() const { return positionOf(*cluster_.state()); }

}  // namespace clusterkit::http
