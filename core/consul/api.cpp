#include "consul/api.hpp"

#include "api/common/api_answers.hpp"
#include "consul/agent_handler.hpp"
#include "consul/catalog_handler.hpp"
#include "consul/external_nodes.hpp"
#include "consul/fixed_answers.hpp"
#include "consul/kv_handler.hpp"
#include "consul/registration_handler.hpp"
#include "consul/selection.hpp"
#include "consul/session_handler.hpp"
#include "consul/status_handler.hpp"
#include "consul/transaction_handler.hpp"
#include "consul/wire/credentials.hpp"
#include "consul/wire/errors.hpp"
#include "http/common/query.hpp"
#include "http/server/origin_check.hpp"

namespace clusterkit::consul {
namespace {

http::Response noSuchMethod(http::Method method, const std::string& allow) {
  const std::string text = "method " + std::string(http::nameOf(method)) + " not allowed; allowed: " + allow;
  return errorResponse({http::ErrorCode::methodNotAllowed, text}).with("Allow", allow);
}

}  // namespace

Api::Api(const facade::Cluster& cluster, facade::ServiceApi& services, Options options,
         std::shared_ptr<http::AccessControl> access, std::vector<std::string> allowedHosts)
    : datacenter_(options.datacenter),
      cluster_(cluster),
      allowedHosts_(std::make_unique<const std::vector<std::string>>(std::move(allowedHosts))),
      gate_(cluster.reader, std::move(access)) {
  router_.mount<RegistrationHandler>(cluster,
                                     services);  // first: the agent's service/{id...} matches its paths, too
  router_.mount<AgentHandler>(cluster, services, options);
  router_.mount<CatalogHandler>(cluster, datacenter_);
  router_.mount<ExternalNodes>(cluster, datacenter_);
  router_.mount<KvHandler>(cluster);
  router_.mount<SessionHandler>(cluster);
  router_.mount<StatusHandler>(cluster);
  router_.mount<TransactionHandler>(cluster);
  addFixedAnswers(router_, cluster, datacenter_);
}

void Api::allowHosts(std::vector<std::string> names) {
  allowedHosts_.publish(std::make_unique<const std::vector<std::string>>(std::move(names)));
}

std::variant<http::BodyLimit, http::Response> Api::admit(const http::Request& head) {
  if (auto refused = http::checkOrigin(head, *allowedHosts_.read()))
    throw http::RequestError(*std::move(refused));
  const http::Router::Match found = router_.match(head.method, head.path);
  const auto* route = std::get_if<const http::Route*>(&found);
  if (route == nullptr && head.path.ends_with('/') &&
      std::holds_alternative<const http::Route*>(router_.match(head.method, head.path + "name")))
    http::refuseRequest("Missing name or ID behind " + head.path);
  if (const auto* other = std::get_if<http::Router::NoMethod>(&found))
    return noSuchMethod(head.method, other->allow);
  // Not 404, which clients take for "nothing there".
  if (route == nullptr)
    throw http::RequestError(http::ErrorCode::notImplemented, "ClusterKit does not serve " + head.path);
  gate_.check(**route, withToken(head, cluster_.reader.state()->accessClosed));
  return http::BodyLimit{(*route)->bodyLimit};
}

void Api::handle(const http::Request& request, http::Responder& responder) {
  const http::Route& route = *std::get<const http::Route*>(router_.match(request.method, request.path));
  // An answer that leaves a filter out would send clients to the wrong places.
  if (!takesFilter(request.path) && !http::parameterIn(request.query, "filter").value_or("").empty())
    http::refuseRequest("only lists of nodes, services and checks take a filter");
  if (const auto other = http::parameterIn(request.query, "dc")) requireDatacenter(*other, datacenter_);
  const std::vector<std::string> path = http::Router::parameters(route, request.path);
  const std::string by =
      http::AccessGate::callerOf(route, withToken(request, cluster_.reader.state()->accessClosed));
  http::Call call{request, path, responder, by, route.need.ruleFor(request, path)};
  route.endpoint(call);
}

http::Position Api::position() const { return http::positionOf(*cluster_.reader.state()); }

http::ErrorWriter Api::errors() const { return errorResponse; }

}  // namespace clusterkit::consul
