// Application stores: /v1/stores, /v1/nodes/{id}/partitions, and /v1/nodes/{id}/store, where a store starts
// and reports.
#include <algorithm>

#include "api/admin/routes.hpp"
#include "api/common/api_answers.hpp"
#include "api/common/endpoint_call.hpp"
#include "api/common/list_size.hpp"
#include "api/common/service_permissions.hpp"
#include "api/common/state_reads.hpp"
#include "api/common/topology_view.hpp"
#include "base/json_body.hpp"
#include "base/text.hpp"
#include "cluster/codec/event_json.hpp"
#include "facade/application_health.hpp"
#include "http/common/errors.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

constexpr std::size_t kMaxApplicationStartBody =
    std::size_t{256} * kMaxPartitionCount;  // fits a mark for each partition
// A mark has seven JSON values and its owners, of which a move can have twice the replication factor.
constexpr std::size_t kMaxValuesPerMark = 8 + 2 * kMaxReplicationFactor;
// The data of another cluster may have more marks than this one has partitions, and has its own refusal.
constexpr std::uint32_t kMinAllowedMarks = 1024;
constexpr std::size_t kMaxApplicationReportBody = 4096;

std::uint64_t parseHex(const JsonBody& body, std::string_view name) {
  const std::string text = body.requiredText(name);
  const auto number = parseHex64(text);
  if (!number || *number == 0)
    refuseRequest(std::string(name) + " must be 1 to 16 hexadecimal digits other than 0, it is " +
                  inQuotes(text));
  return *number;
}

std::uint32_t parsePartitions(const JsonBody& body, std::string_view name) {
  const auto number = body.number(name);
  if (!number || *number > kMaxPartitionCount)
    refuseRequest(std::string(name) + " must be a number up to " + std::to_string(kMaxPartitionCount));
  return static_cast<std::uint32_t>(*number);
}

MarkList::Entry parseMark(const JsonBody& body) {
  body.allowOnly({"partition", "cluster", "epoch", "holding", "whole", "filling"});
  MarkList::Entry mark{PartitionId(parsePartitions(body, "partition")),
                       ClusterId(parseHex(body, "cluster")),
                       Epoch(body.number("epoch").value_or(0)),
                       {}};
  for (const auto& [name, places] : {std::pair("whole", &mark.whole), std::pair("filling", &mark.filling)})
    for (const std::uint64_t place : body.numbers(name))
      places->push_back(static_cast<std::uint32_t>(std::min<std::uint64_t>(place, UINT32_MAX)));
  const std::string word = body.requiredText("holding");
  const auto holding = parseHolding(word);
  if (!holding) refuseRequest("holding must be complete, partial or dropped, it is " + inQuotes(word));
  mark.holding = *holding;
  return mark;
}

void readStart(const JsonBody& body, StartStore& start) {
  body.allowOnly({"run", "cluster", "after", "partition_count", "nodes", "marks"});
  if (body.names().empty()) return;
  start.run = parseHex(body, "run");
  if (body.has("cluster")) start.cluster = ClusterId(parseHex(body, "cluster"));
  start.after = body.number("after");
  MarkList& marks = start.marks.emplace();
  marks.nodes = body.texts("nodes");
  for (const JsonBody& mark : body.objects("marks")) marks.entries.push_back(parseMark(mark));
  if (!marks.entries.empty()) marks.partitionCount = parsePartitions(body, "partition_count");
  std::ranges::sort(marks.entries, {}, &MarkList::Entry::partition);
}

// Lists what the node's store has to copy and may serve. A store reads this when it starts or has missed
// events.
Response partitionsOf(const ClusterState& state, const NodeId& id) {
  const MemberId member = requireNode(state, id).spec.member;
  JsonText json;
  json.beginObject().field("node", id).field("map_epoch", state.mapEpoch().value);
  json.key("partitions").beginArray();
  for (const PartitionId partition : state.partitions->ownedBy(member)) {
    const MemberId primary = state.partitions->primaryOf(partition);
    json.beginObject().field("id", toString(partition));
    json.field("epoch", state.partitions->epochOf(partition).value);
    json.field("primary_node", state.holdsLiveCopy(primary, partition) ? state.nodeIdOf(primary) : "");
    if (isSafe(state)) writeCopies(json, state, partition);
    json.endObject();
  }
  Response response = jsonResponse(json.endArray().endObject().take());
  response.position = positionOf(state);
  return response;
}

void writeRollbacks(JsonText& json, const std::vector<const OwnerHistory*>& rollbacks) {
  if (rollbacks.empty()) return;
  json.key("rolled_back").beginArray();
  for (const OwnerHistory* history : rollbacks) {
    json.beginObject().field("partition", toString(history->partition));
    json.field("at", rfc3339Seconds(history->rolledBackAt)).endObject();
  }
  json.endArray();
}

Response applicationsOf(const ClusterState& state, WallTime now) {
  JsonText json;
  writeStores(json.beginObject(), state);
  writeRollbacks(json, facade::recentRollbacks(state, now));
  json.key("problems").beginArray();
  for (const std::string& problem : applicationProblems(state)) json.string(problem);
  Response response = jsonResponse(json.endArray().endObject().take());
  response.position = positionOf(state);
  return response;
}

class ApplicationsHandler {
 public:
  explicit ApplicationsHandler(const Cluster& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void list(Call& call) const;
  void adopt(Call& call) const;
  void partitions(Call& call) const;
  void start(Call& call) const;
  void heartbeat(Call& call) const;
  void failure(Call& call) const;
  void sync(Call& call) const;
  void report(Call& call, CommandBody command) const;

  const Cluster& api_;
};

void ApplicationsHandler::addTo(Router& router) {
  const RequiredAccess reads = RequiredAccess::read(AccessArea::Nodes),
                       ofStore = RequiredAccess::writeFollowedService();
  router.add({Method::get, "/v1/stores", reads, 0, [this](Call& call) { list(call); }});
  router.add({Method::post, "/v1/stores/adopt", RequiredAccess::write(AccessArea::Nodes), 0,
              [this](Call& call) { adopt(call); }});
  router.add({Method::get, "/v1/nodes/{id}/partitions", reads, 0, [this](Call& call) { partitions(call); }});
  router.add({Method::post, "/v1/nodes/{id}/store", ofStore, kMaxApplicationStartBody,
              offloadLargeBodies(api_, [this](Call& call) { start(call); })});
  router.addUrgent({Method::post, "/v1/nodes/{id}/store/heartbeat", ofStore.withoutRateLimit(),
                    kMaxApplicationReportBody, [this](Call& call) { heartbeat(call); }});
  router.add({Method::post, "/v1/nodes/{id}/store/failure", ofStore, kMaxApplicationReportBody,
              [this](Call& call) { failure(call); }});
  router.add({Method::post, "/v1/nodes/{id}/store/sync", ofStore, kMaxApplicationReportBody,
              [this](Call& call) { sync(call); }});
}

void ApplicationsHandler::list(Call& call) const {
  const Query none(call.request.query, {});
  const auto state = api_.reader.state();
  requireCluster(*state);
  respondWithList(
      api_, call.responder, isLargeMap(state->ownerHistory),
      [now = api_.local.node().wallTime](const ClusterState& newest) { return applicationsOf(newest, now); });
}

void ApplicationsHandler::adopt(Call& call) const {
  const Query query(call.request.query, {"above"});
  const AdoptStores command{Epoch(query.number("above", 0, 1, kMaxStoredEpoch))};
  const bool large = hasManyPartitions(*api_.reader.state());
  proposeFor(
      api_, call, command,
      [this](const Outcome&) { return applicationsOf(*api_.reader.state(), api_.local.node().wallTime); },
      large);
}

void ApplicationsHandler::partitions(Call& call) const {
  const Query none(call.request.query, {});
  const bool large = hasManyPartitions(*api_.reader.state());
  respondWithList(api_, call.responder, large,
                  [id = call.path[0]](const ClusterState& state) { return partitionsOf(state, id); });
}

// A start with foreign data is recorded, so that health names it and the operator can adopt it.
void ApplicationsHandler::start(Call& call) const {
  authorizeFollowedService(call, *api_.reader.state());
  const Query query(call.request.query, {"complete"});
  const NodeId id = call.path[0];
  StartStore start{requireNode(*api_.reader.state(), id).spec.member,
                   query.flag("complete") ? StoredData::Complete : StoredData::Incomplete};
  const std::size_t marks = std::max(api_.reader.state()->facts->partitionCount, kMinAllowedMarks);
  if (!call.request.body.empty() && call.request.body != "{}")
    readStart(JsonBody::parseLimited(jsonIn(call.request), marks * kMaxValuesPerMark), start);
  const auto respond = [this, id](const Outcome&) {
    const auto state = api_.reader.state();
    const StoreRecord* application = state->stores.find(id);
    if (application == nullptr || application->state != StoreState::Foreign) return partitionsOf(*state, id);
    return errorResponse(foreignData(problemOf(*state, *application)));
  };
  const bool large = hasManyPartitions(*api_.reader.state());
  proposeFor(api_, call, std::move(start), respond, large);
}

// The store reads the owners again when the response differs from the previous one.
void ApplicationsHandler::heartbeat(Call& call) const {
  authorizeFollowedService(call, *api_.reader.state());
  const Query none(call.request.query, {});
  const JsonBody body(jsonIn(call.request));
  body.allowOnly({"run"});
  if (const NodeId self = api_.local.node().id; self != call.path[0])
    refuseRequest("a store sends heartbeats to its own node, and this is node " + self);
  api_.local.storeHeartbeat(parseHex(body, "run"));
  const auto state = api_.reader.state();
  requireCluster(*state);
  JsonText json;
  json.beginObject().field("cluster", hex64(state->facts->id.value));
  json.field("changed_at", state->topologyIndex.value).endObject();
  call.responder.respond(jsonResponse(json.take()));
}

void ApplicationsHandler::failure(Call& call) const {
  authorizeFollowedService(call, *api_.reader.state());
  const Query none(call.request.query, {});
  const JsonBody body(jsonIn(call.request));
  body.allowOnly({"run", "problem", "closing"});
  const auto state = api_.reader.state();
  const MemberId member = requireNode(*state, call.path[0]).spec.member;
  const bool isClosing = body.flag("closing").value_or(false);
  report(call, ReportStoreFailure{member, parseHex(body, "run"),
                                  isClosing ? StoreState::Running : StoreState::Failing,
                                  body.requiredText("problem")});
}

void ApplicationsHandler::sync(Call& call) const {
  authorizeFollowedService(call, *api_.reader.state());
  const Query none(call.request.query, {});
  const JsonBody body(jsonIn(call.request));
  body.allowOnly({"primary", "in_sync"});
  const auto inSync = body.flag("in_sync");
  if (!inSync) refuseRequest("in_sync must be true or false");
  const MemberId primary = requireNode(*api_.reader.state(), body.requiredText("primary")).spec.member;
  const MemberId owner = requireNode(*api_.reader.state(), call.path[0]).spec.member;
  report(call, ReportOwnerSync{primary, owner, *inSync});
}

void ApplicationsHandler::report(Call& call, CommandBody command) const {
  proposeFor(api_, call, std::move(command), respondWithIndex);
}

}  // namespace

void addStoresRoutes(Router& router, const Backends& backends) {
  router.mount<ApplicationsHandler>(backends.cluster);
}

}  // namespace clusterkit::http
