#include "consul/api.hpp"

#include "api/common/api_answers.hpp"
#include "api/common/endpoint_call.hpp"
#include "base/json_body.hpp"
#include "cluster/codec/upgrade.hpp"
#include "consul/agent_handler.hpp"
#include "consul/catalog_handler.hpp"
#include "consul/event_handler.hpp"
#include "consul/external_nodes.hpp"
#include "consul/fixed_responses.hpp"
#include "consul/kv_handler.hpp"
#include "consul/query_handler.hpp"
#include "consul/registration_handler.hpp"
#include "consul/selection.hpp"
#include "consul/session_handler.hpp"
#include "consul/status_handler.hpp"
#include "consul/transaction_handler.hpp"
#include "consul/wire/credentials.hpp"
#include "consul/wire/errors.hpp"
#include "consul/writes.hpp"
#include "http/common/query.hpp"
#include "http/server/origin_check.hpp"

namespace clusterkit::consul {
namespace {

http::Response noSuchMethod(http::Method method, const std::string& allow) {
  const std::string text = "method " + std::string(http::nameOf(method)) + " not allowed; allowed: " + allow;
  return errorResponse({http::ErrorCode::methodNotAllowed, text}).with("Allow", allow);
}

// There is only one namespace. A request for another one would touch the keys and services of everybody else.
void requireOwnTenant(const http::Request& request) {
  const auto require = [](const std::string& name, const std::string& value, const char* what) {
    if (!value.empty() && value != "default")
      http::refuseRequest("Bad request: Invalid query parameter: \"" + name + "\" - ClusterKit has no " +
                          what);
  };
  for (const auto& [name, value] : http::parametersIn(request.query)) {
    if (name == "ns") require(name, value, "namespaces");
    if (name == "partition") require(name, value, "admin partitions");
    if (name == "peer" || name == "sameness-group") require(name, value, "peers");
  }
  if (const std::string* value = request.headers.find("X-Consul-Namespace"))
    require("ns", *value, "namespaces");
  if (const std::string* value = request.headers.find("X-Consul-Partition"))
    require("partition", *value, "admin partitions");
}

}  // namespace

Api::Api(const facade::Cluster& cluster, facade::ServiceApi& services, Options options,
         std::shared_ptr<http::AccessControl> access)
    : datacenter_(options.datacenter), cluster_(cluster), gate_(cluster.reader, std::move(access)) {
  // This comes first, because the agent's service/{id...} matches its paths, too.
  router_.mount<RegistrationHandler>(cluster, services, options);
  router_.mount<AgentHandler>(cluster, services, options);
  router_.mount<CatalogHandler>(cluster, gate_, datacenter_);
  router_.mount<ExternalNodes>(cluster, options);
  router_.mount<KvHandler>(cluster);
  router_.mount<EventHandler>(cluster);
  router_.mount<QueryHandler>(cluster, datacenter_);
  router_.mount<SessionHandler>(cluster);
  router_.mount<StatusHandler>(cluster);
  router_.mount<TransactionHandler>(cluster);
  addFixedResponses(router_, cluster, options);
}

std::variant<http::BodyLimit, http::Response> Api::admit(const http::Request& head) {
  return admitBy(http::Freshness::Current, head);
}

std::optional<std::variant<http::BodyLimit, http::Response>> Api::tryAdmit(const http::Request& head) {
  try {
    return admitBy(http::Freshness::Unknown, head);
  } catch (const http::UnconfirmedRefusal&) {
    return std::nullopt;
  }
}

std::variant<http::BodyLimit, http::Response> Api::admitBy(http::Freshness freshness,
                                                           const http::Request& head) {
  if (auto refused = http::checkOrigin(head, gate_.control().settings.read()->hosts))
    throw http::RequestError(*std::move(refused));
  const http::Router::Match found = router_.match(head.method, head.path);
  const auto* route = std::get_if<const http::Route*>(&found);
  if (route == nullptr && head.path.ends_with('/') &&
      std::holds_alternative<const http::Route*>(router_.match(head.method, head.path + "name")))
    refuseWithoutName(head.path);
  if (const auto* other = std::get_if<http::Router::NoMethod>(&found))
    return noSuchMethod(head.method, other->allow);
  // This is not 404, which clients interpret as an empty result.
  if (route == nullptr)
    throw http::RequestError(http::ErrorCode::notImplemented, "ClusterKit does not serve " + head.path);
  const http::Request shown = withToken(head, cluster_.reader.state()->accessClosed);
  try {
    gate_.check(**route, shown, freshness);
  } catch (const http::RequestError& refusal) {
    if (refusal.error().code != http::ErrorCode::unauthorized || !shown.headers.find("Authorization")) throw;
    http::Error invalid = refusal.error();
    invalid.name = kInvalidTokenError;
    throw http::RequestError(std::move(invalid));
  }
  if (const auto state = cluster_.reader.state(); isMigrating(*state))
    throw http::RequestError(http::ErrorCode::notReady, migrationText(*state), http::Applied::no);
  if (head.method == http::Method::del) return http::BodyLimit{http::kMaxIgnoredBody};
  return http::BodyLimit{(*route)->bodyLimit, (*route)->urgent};
}

void Api::handle(const http::Request& request, http::Responder& responder) {
  const http::Route& route = *std::get<const http::Route*>(router_.match(request.method, request.path));
  // A response that ignored a filter would send clients to the wrong instances.
  if (!takesFilter(request.path) && !http::parameterIn(request.query, "filter").value_or("").empty())
    http::refuseRequest("only lists of nodes, services and checks take a filter");
  if (const auto other = http::parameterIn(request.query, "dc")) requireDatacenter(*other, datacenter_);
  requireOwnTenant(request);
  const std::vector<std::string> path = http::Router::parameters(route, request.path);
  const http::Request shown = withToken(request, cluster_.reader.state()->accessClosed);
  const std::string by = http::AccessGate::callerOf(route, shown);
  http::Call call{shown, path, responder, by, route.need.ruleFor(request, path)};
  const auto decoding = [&route](http::Call& attempt) {
    try {
      route.endpoint(attempt);
    } catch (const JsonError& fault) {
      http::refuseRequest(std::string("Request decode failed: ") + fault.what());
    }
  };
  http::callEndpoint(cluster_, decoding, call, responseDeadline());
}

http::Position Api::position() const { return http::positionOf(*cluster_.reader.state()); }

http::ErrorWriter Api::errors() const { return errorResponse; }

}  // namespace clusterkit::consul
