// GET /v1/lookup?key=…: who owns a key, among the nodes or in a group.
#include "api/common/api_answers.hpp"

#include <algorithm>
#include "api/common/topology_view.hpp"
#include "api/data/routes.hpp"
#include "api/groups/group_json.hpp"
#include "base/json_text.hpp"
#include "cluster/model/primary_lease.hpp"
#include "cluster/model/services.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

constexpr Duration kRenewalTimeout = std::chrono::milliseconds(250);

std::string ownersJson(const ClusterState& state, PartitionId partition) {
  JsonText json;
  json.beginArray();
  for (const MemberId owner : writeOrder(state, partition)) {
    json.beginObject()
        .field("node", state.nodeIdOf(owner))
        .field("address", applicationAddress(state, owner));
    json.flag("in_sync", state.holdsLiveCopy(owner, partition)).endObject();
  }
  return json.endArray().take();
}

class LookupHandler {
 public:
  LookupHandler(const Cluster& api, TopologyCache& topology) : api_(api), topology_(topology) {}
  void addTo(Router& router);

 private:
  void lookup(Call& call) const;
  bool awaitsStart(const std::vector<std::string>& keys) const;
  bool needsLease(const std::vector<std::string>& keys) const;
  void respondAfterRenewal(Call& call, const Query& query, const std::vector<std::string>& keys) const;
  Response respond(const Query& query, const std::vector<std::string>& keys) const;

  const Cluster& api_;
  TopologyCache& topology_;
};

void LookupHandler::addTo(Router& router) {
  router.add(
      {Method::get, "/v1/lookup", RequiredAccess::readOwners(), 0, [this](Call& call) { lookup(call); }});
}

void LookupHandler::lookup(Call& call) const {
  const Query query(call.request.query, {"group", "consistency"}, {"key"});
  const std::vector<std::string> keys = query.all("key");
  if (keys.empty()) throw RequestError(ErrorCode::invalid, "query parameter 'key' is missing", Applied::no);
  const bool isLocal = query.choice("consistency", {"local", "linearizable"}) == 0;
  const bool acceptsOutdated = isLocal && query.text("consistency");
  if (!acceptsOutdated && !query.text("group") && awaitsStart(keys))
    return call.responder.fail(
        staleMap("this node was an owner of the key, but the cluster has yet to record its restart"));
  if (isLocal) {
    if (acceptsOutdated || query.text("group") || !needsLease(keys))
      return call.responder.respond(respond(query, keys));
    return respondAfterRenewal(call, query, keys);
  }
  // The topology cache belongs to the HTTP loop.
  const Continuation then = [this, query, keys](Responder& to) { to.respond(respond(query, keys)); };
  api_.proposer.readBarrier(
      clusterDeadline(),
      withAnswer<LogIndex>(call.responder, [then](Responder& to, LogIndex) { to.resume(then); }));
}

// Returns true if the response would name this node as an owner, although it may have lost its data.
bool LookupHandler::awaitsStart(const std::vector<std::string>& keys) const {
  const auto state = api_.reader.state();
  return !api_.local.isStartRecorded(*state) && std::ranges::any_of(keys, [&](const std::string& key) {
    return state->partitions->owns(api_.local.identity().second, state->partitions->partitionOf(key));
  });
}

// Returns true if the response would name this node as a primary, although it has no lease.
bool LookupHandler::needsLease(const std::vector<std::string>& keys) const {
  if (api_.local.holdsLease()) return false;
  const auto state = api_.reader.state();
  return fencesPrimaries(*state) && std::ranges::any_of(keys, [&](const std::string& key) {
           return state->partitions->primaryOf(state->partitions->partitionOf(key)) ==
                  api_.local.identity().second;
         });
}

// An idle node renews its lease rarely, so it may only be late.
void LookupHandler::respondAfterRenewal(Call& call, const Query& query,
                                        const std::vector<std::string>& keys) const {
  const auto responder = std::make_shared<Responder>(std::move(call.responder));
  const auto then = [this, responder, query, keys](const facade::Answer<LogIndex>& barrier) {
    responder->resume([this, query, keys, isConfirmed = static_cast<bool>(barrier)](Responder& to) {
      const bool isRenewed = isConfirmed && renewsLease(*api_.reader.state(), api_.local.identity().second);
      if (isRenewed || !needsLease(keys)) return to.respond(respond(query, keys));
      to.fail(staleMap("this node was the key's primary, but no quorum confirms that it still is"));
    });
  };
  api_.proposer.readBarrier(std::chrono::steady_clock::now() + kRenewalTimeout, then);
}

Response LookupHandler::respond(const Query& query, const std::vector<std::string>& keys) const {
  const auto state = api_.reader.state();
  requireCluster(*state);
  if (const auto group = query.text("group")) {
    Response response = jsonResponse(groupLookupJson(*state, requireGroup(*state, *group), keys));
    response.position = positionOf(*state);
    return response;
  }
  const bool withOwners = query.text("consistency").has_value();
  std::string text = "{\"keys\":[";
  text.reserve(1024);  // This holds one key with three owners.
  for (const std::string& key : keys) {
    if (text.back() == '}') text += ',';
    JsonText one;
    one.beginObject().field("key", key).field("hash", partitionHash(key)).endObject();
    text += one.text();
    text.back() = ',';  // the owners follow in the same object
    const PartitionId partition = state->partitions->partitionOf(key);
    topology_.appendOwners(text, *state, partition);
    if (withOwners) text += ",\"owners\":" + ownersJson(*state, partition);
    text += '}';
  }
  text += "],\"map_epoch\":" + std::to_string(state->mapEpoch().value) + "}";
  Response response = jsonResponse(std::move(text));
  response.position = positionOf(*state);
  return response;
}

}  // namespace

void addLookupRoutes(Router& router, const Backends& backends, TopologyCache& topology) {
  router.mount<LookupHandler>(backends.cluster, topology);
}

}  // namespace clusterkit::http
