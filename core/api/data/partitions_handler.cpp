// /v1/partitions/{id}: the partition, reports of its owners, its pin, a promotion without the newest writes.
#include "api/common/api_answers.hpp"
#include "api/common/endpoint_call.hpp"
#include "api/common/service_permissions.hpp"
#include "api/common/topology_view.hpp"
#include "api/data/routes.hpp"
#include "base/json_body.hpp"
#include "base/released_messages.hpp"
#include "cluster/codec/event_json.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

constexpr std::size_t kLargestReport = 4096;
constexpr std::size_t kMaxReportBatchBody = 128 * kMaxReadyCopies;

// "partition-7" or "7".
PartitionId partitionOf(const ClusterState& state, const std::string& text) {
  requireCluster(state);
  const auto number = parseDecimal(text);
  const auto partition = number && *number < kMaxPartitionCount
                             ? PartitionId(static_cast<std::uint32_t>(*number))
                             : parsePartitionId(text);
  if (!number && !partition)
    throw RequestError(ErrorCode::invalid, released_messages::kBadPartitionName, Applied::no);
  if (!partition || !state.partitions->contains(*partition)) {
    throw RequestError(ErrorCode::notFound, "there is no such partition", Applied::no);
  }
  return *partition;
}

class PartitionsHandler {
 public:
  explicit PartitionsHandler(const Cluster& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void show(Call& call) const;
  void ready(Call& call) const;
  void readyBatch(Call& call) const;
  MemberId reporterIn(const JsonBody& body, const ClusterState& state) const;
  void promote(Call& call) const;
  void pin(Call& call) const;
  void unpin(Call& call) const;
  void change(Call& call, CommandBody command, PartitionId partition) const;

  const Cluster& api_;
};

void PartitionsHandler::addTo(Router& router) {
  router.add({Method::get, "/v1/partitions/{id}", RequiredAccess::read(AccessArea::Nodes), 0,
              [this](Call& call) { show(call); }});
  router.add({Method::post, "/v1/partitions/{id}/ready", RequiredAccess::writeFollowedService(),
              kLargestReport, [this](Call& call) { ready(call); }});
  router.add({Method::post, "/v1/partitions/ready", RequiredAccess::writeFollowedService(),
              kMaxReportBatchBody, offloadLargeBodies(api_, [this](Call& call) { readyBatch(call); })});
  router.add({Method::post, "/v1/partitions/{id}/promote", RequiredAccess::write(AccessArea::Nodes), 0,
              [this](Call& call) { promote(call); }});
  router.add({Method::post, "/v1/partitions/promote", RequiredAccess::write(AccessArea::Nodes), 0,
              [this](Call& call) { promote(call); }});
  router.add({Method::put, "/v1/partitions/{id}/pin", RequiredAccess::write(AccessArea::Nodes),
              kLargestReport, [this](Call& call) { pin(call); }});
  router.add({Method::del, "/v1/partitions/{id}/pin", RequiredAccess::write(AccessArea::Nodes), 0,
              [this](Call& call) { unpin(call); }});
}

void PartitionsHandler::show(Call& call) const {
  const Query none(call.request.query, {});
  const auto state = api_.reader.state();
  const PartitionId partition = partitionOf(*state, call.path[0]);
  JsonText more;
  more.beginObject().key("handoff");
  if (const Handoff* handoff = state->findHandoff(partition)) {
    more.beginObject().field("id", handoff->id.value).field("started_at", rfc3339(handoff->startedAt));
    writeNodes(more.key("target"), *state, handoff->target);
    writeNodes(more.key("waiting"), *state, handoff->waiting);
    more.endObject();
  } else {
    more.null();
  }
  if (const OwnerChange* planned = state->pendingMoves.find(BigEndianKey(partition))) {
    writeNodes(more.key("planned"), *state, planned->owners);
  }
  more.endObject();
  std::string text = partitionJson(*state, partition);
  text.back() = ',';
  Response response = jsonResponse(text + more.take().substr(1));
  response.position = positionOf(*state);
  call.responder.respond(std::move(response));
}

void PartitionsHandler::ready(Call& call) const {
  authorizeFollowedService(call, *api_.reader.state());
  const Query none(call.request.query, {});
  const JsonBody body(jsonIn(call.request));
  body.allowOnly({"node", "handoff"});
  ReportPartitionReady report;
  {
    const auto state = api_.reader.state();
    report.partition = partitionOf(*state, call.path[0]);
    report.member = reporterIn(body, *state);
    report.handoff = LogIndex(body.number("handoff").value_or(0));
  }
  change(call, report, report.partition);
}

MemberId PartitionsHandler::reporterIn(const JsonBody& body, const ClusterState& state) const {
  const std::string node = body.text("node").value_or(api_.local.node().id);
  const NodeRecord* record = state.findNode(node);
  if (record == nullptr) throw RequestError(ErrorCode::notFound, "there is no node " + node, Applied::no);
  return record->spec.member;
}

void PartitionsHandler::readyBatch(Call& call) const {
  authorizeFollowedService(call, *api_.reader.state());
  const Query none(call.request.query, {});
  const JsonBody body(jsonIn(call.request));
  body.allowOnly({"node", "reports"});
  ReportPartitionsReady batch;
  {
    const auto state = api_.reader.state();
    requireCluster(*state);
    const std::uint32_t count = state->partitions->partitionCount();
    for (const JsonBody& report : body.objects("reports")) {
      report.allowOnly({"partition", "handoff"});
      const std::uint64_t number = report.requiredNumber("partition");
      if (number >= count)
        refuseRequest("partition must be 0 to " + std::to_string(count - 1) + ", it is " +
                      std::to_string(number));
      batch.copies.push_back(
          {PartitionId(static_cast<std::uint32_t>(number)), LogIndex(report.number("handoff").value_or(0))});
    }
    if (batch.copies.empty() || batch.copies.size() > kMaxReadyCopies)
      refuseRequest("reports must have 1 to 1024 entries, it has " + std::to_string(batch.copies.size()));
    batch.member = reporterIn(body, *state);
  }
  proposeFor(api_, call, std::move(batch), [](const Outcome& outcome) {
    JsonText json;
    json.beginObject().field("index", outcome.index.value).field("accepted", outcome.version);
    return jsonResponse(json.endObject().take());
  });
}

void PartitionsHandler::promote(Call& call) const {
  const Query query(call.request.query, {"lose_writes"});
  if (!query.flag("lose_writes"))
    refuseRequest(
        "this loses the writes that only owners which are down have; to do it, add ?lose_writes=true");
  if (call.path.empty()) return proposeFor(api_, call, GiveUpWaiting{{}, true}, respondWithIndex);
  const PartitionId partition = partitionOf(*api_.reader.state(), call.path[0]);
  change(call, GiveUpWaiting{partition}, partition);
}

void PartitionsHandler::pin(Call& call) const {
  const Query none(call.request.query, {});
  const JsonBody body(jsonIn(call.request));
  body.allowOnly({"node"});
  const NodeId node = body.requiredText("node");
  const PartitionId partition = partitionOf(*api_.reader.state(), call.path[0]);
  change(call, PinPrimary{partition, node}, partition);
}

void PartitionsHandler::unpin(Call& call) const {
  const Query none(call.request.query, {});
  const PartitionId partition = partitionOf(*api_.reader.state(), call.path[0]);
  change(call, PinPrimary{partition}, partition);
}

// Answers with the partition as it is then.
void PartitionsHandler::change(Call& call, CommandBody command, PartitionId partition) const {
  proposeFor(api_, call, std::move(command), [this, partition](const Outcome& outcome) {
    const auto state = api_.reader.state();
    std::string text = partitionJson(*state, partition);
    text.back() = ',';
    return jsonResponse(text + "\"index\":" + std::to_string(outcome.index.value) + "}");
  });
}

}  // namespace

void addPartitionsRoutes(Router& router, const Backends& backends) {
  router.mount<PartitionsHandler>(backends.cluster);
}

}  // namespace clusterkit::http
