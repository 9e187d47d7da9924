#include "consul/query_handler.hpp"

#include <algorithm>
#include <stdexcept>
#include <vector>

#include "api/common/list_size.hpp"
#include "base/text.hpp"
#include "consul/reads.hpp"
#include "consul/wire/catalog.hpp"
#include "consul/wire/checks.hpp"
#include "consul/wire/errors.hpp"
#include "consul/wire/prepared_queries.hpp"
#include "consul/wire/user_events.hpp"
#include "consul/writes.hpp"
#include "discovery/queries.hpp"
#include "discovery/query_template.hpp"
#include "os/random.hpp"

namespace clusterkit::consul {
namespace {

constexpr std::size_t kQueryBodyBytes = 64 * 1024;

LogIndex queriesChangedAt(const ClusterState& state) { return state.queryIndex.changedAt; }

http::Response noSuchQuery() { return errorResponse({http::ErrorCode::notFound, "Query not found"}); }

void requireUsable(const PreparedQuery& query) {
  if (query.name.empty() && !query.isTemplate && query.session.empty())
    fail("Invalid prepared query: Must be bound to a session");
  if (query.service.empty()) fail("Invalid prepared query: Must provide a Service name to query");
  try {
    if (query.isTemplate) discovery::fillTemplate(query, query.name);
  } catch (const std::invalid_argument& error) {
    fail("failed compiling template: " + std::string(error.what()));
  }
}

// Throws with the messages that Consul's clients know.
void requireQueryChanged(const Outcome& outcome, const PreparedQuery& query) {
  if (outcome.code == OutcomeCode::NotFound)
    fail("Cannot modify non-existent prepared query: " + inQuotes(query.id));
  if (outcome.code == OutcomeCode::NoSession) fail("invalid session \"" + oneLine(query.session) + "\"");
  if (outcome.code == OutcomeCode::NameTaken)
    fail(query.name.empty() ? "a query template with an empty name already exists"
                            : "name " + inQuotes(query.name) + " aliases an existing query name");
  requireApplied(outcome);
}

std::optional<PreparedQuery> queryCalled(const ClusterState& state, const std::string& name) {
  if (const QueryPointer* byId = state.queries.find(lowered(name)); byId != nullptr && (*byId)->isTemplate)
    fail("prepared query templates can only be resolved up by name, not by ID");
  try {
    return discovery::findQuery(state, name);
  } catch (const std::invalid_argument& error) {
    fail("failed rendering template: " + std::string(error.what()));
  }
}

// An empty `id` lists all queries.
http::Response listQueries(const ClusterState& state, const std::string& id) {
  const QueryPointer* one = state.queries.find(lowered(id));
  if (!id.empty() && one == nullptr) return noSuchQuery();
  JsonText json;
  json.beginArray();
  if (one != nullptr)
    writePreparedQuery(json, **one);
  else
    for (const auto& entry : state.queries) writePreparedQuery(json, *entry.value);
  return http::jsonResponse(json.endArray().take());
}

http::Response explainQuery(const ClusterState& state, const std::string& name) {
  const auto query = queryCalled(state, name);
  if (!query) return noSuchQuery();
  JsonText json;
  writePreparedQuery(json.beginObject().key("Query"), *query);
  return http::jsonResponse(json.endObject().take());
}

// A `limit` of 0 means no limit.
std::vector<ServicePointer> drawInstances(const std::vector<discovery::QueryResult>& results,
                                          std::size_t limit) {
  std::vector<discovery::Standing> standings;
  for (const discovery::QueryResult& result : results) standings.push_back(result.standing);
  std::vector<ServicePointer> instances;
  for (const std::uint32_t number : discovery::drawOrder(standings, random64()))
    if (limit == 0 || instances.size() < limit) instances.push_back(results[number].instance.service);
  return instances;
}

}  // namespace

void QueryHandler::addTo(http::Router& router) {
  using http::Method;
  const http::RequiredAccess reads = http::RequiredAccess::read(AccessArea::Services),
                             writes = http::RequiredAccess::write(AccessArea::Services);
  // A name may have slashes, so one pattern has the ids and the names with /execute and /explain.
  const char *all = "/v1/query", *one = "/v1/query/{query...}";
  router.add({Method::post, all, writes, kQueryBodyBytes, [this](http::Call& call) { set(call); }});
  router.add({Method::put, one, writes, kQueryBodyBytes, [this](http::Call& call) { set(call); }});
  router.add({Method::del, one, writes, 0, [this](http::Call& call) { remove(call); }});
  for (const char* pattern : {all, one})
    router.add({Method::get, pattern, reads, 0, [this](http::Call& call) { read(call); }});
}

void QueryHandler::set(http::Call& call) const {
  const bool replaces = !call.path.empty();
  PreparedQuery query = parsePreparedQuery(call.request.body);
  if (!replaces && !query.id.empty()) fail("ID must be empty when creating a new prepared query");
  query.id = replaces ? lowered(call.path[0]) : uuidOfHalves(random64(), random64());
  requireUsable(query);
  propose(api_, call, SetQuery{query, replaces}, [query, replaces](const Outcome& outcome) {
    requireQueryChanged(outcome, query);
    JsonText json;
    return replaces ? http::Response()
                    : http::jsonResponse(json.beginObject().field("ID", query.id).endObject().take());
  });
}

void QueryHandler::remove(http::Call& call) const {
  const PreparedQuery query{lowered(call.path[0])};
  propose(api_, call, DeleteQuery{query.id}, [query](const Outcome& outcome) {
    requireQueryChanged(outcome, query);
    return http::Response();
  });
}

void QueryHandler::read(http::Call& call) const {
  const std::string path = call.path.empty() ? "" : call.path[0];
  const std::string name = path.substr(0, path.rfind('/'));
  if (path.ends_with("/execute")) return execute(call, name);
  respondToRead(
      api_, call, Parameters(call.request.query),
      {interestIn({http::Topic::Queries}), queriesChangedAt,
       [path, name](const ClusterState& state) {
         return path.ends_with("/explain") ? explainQuery(state, name) : listQueries(state, path);
       },
       [path](const ClusterState& state) { return path.empty() && http::isLargeMap(state.queries); }});
}

void QueryHandler::execute(http::Call& call, const std::string& name) const {
  const Parameters parameters(call.request.query);
  if (parameters.flag("connect")) http::refuseRequest("connect is not supported");
  const std::string near = parameters.text("near");
  requireKnownNear(near);
  const std::size_t limit = parameters.text("limit").empty() ? 0 : parameters.number("limit").value_or(0);
  const auto index = [](const ClusterState& state) {
    return std::max(queriesChangedAt(state), nodesChangedAt(state));
  };
  const auto respond = [this, name, near, limit, self = api_.local.node().id](const ClusterState& state) {
    auto query = queryCalled(state, name);
    if (!query) return noSuchQuery();
    if (!near.empty()) query->near = near;
    JsonText json;
    json.beginObject().field("Service", query->service).key("Nodes").beginArray();
    for (const ServicePointer& service : drawInstances(discovery::executeQuery(state, *query, self), limit))
      writeWithChecks(json, state, *service, datacenter_, Definitions::Shown);
    json.endArray().key("DNS").beginObject().field("TTL", query->dnsTtl).endObject();
    json.field("Datacenter", datacenter_).field("Failovers", std::uint64_t{0});
    return http::jsonResponse(json.endObject().take());
  };
  const auto isSlow = [name](const ClusterState& state) {
    const auto query = http::isLargeCatalog(state) ? queryCalled(state, name) : std::nullopt;
    return query && http::isLargeService(state, query->service);
  };
  respondToRead(
      api_, call, parameters,
      {interestIn({http::Topic::Queries, http::Topic::Catalog, http::Topic::Map}), index, respond, isSlow});
}

}  // namespace clusterkit::consul
