// POST, DELETE /v1/groups/{group}/workers/{worker}; POST …/drain, /undrain, /evict.
#include <charconv>

#include "api/common/api_answers.hpp"
#include "api/common/cluster_identity.hpp"
#include "api/common/endpoint_call.hpp"
#include "api/common/request_fields.hpp"
#include "api/common/stalled_node.hpp"
#include "api/common/stream_authorization.hpp"
#include "api/common/subjects.hpp"
#include "api/groups/group_json.hpp"
#include "api/groups/routes.hpp"
#include "base/released_messages.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "cluster/apply/groups/worker_report.hpp"

namespace clusterkit::http {
namespace {

constexpr std::size_t kMaxReportBody = 3 * 1024 * 1024;  // fits a load for every partition of a group
// A partition has four JSON values in `released`, four in `failed` and one in `load`.
constexpr std::size_t kMaxReportValues = 10 * kMaxPartitionsOfGroup;
// This is above kMaxInlineBody, because on the render thread a renewal may have to wait for one list.
constexpr std::size_t kMaxInlineReport = 256 * 1024;
constexpr double kHighestLoad = 1e18;

void limitEntries(std::string_view field, std::size_t entries) {
  if (entries > kMaxPartitionsOfGroup)
    refuseRequest(std::string(field) + " may name 16384 partitions, it names " + std::to_string(entries));
}

ReportWorker parseReport(const JsonBody& body, const std::vector<std::string>& path) {
  ReportWorker report{path[0], path[1], body.requiredText("run")};
  report.partitions = parseCount(body, "partitions");
  report.ttl = parseTime(body, "ttl");
  report.address = body.text("address");
  report.zone = body.text("zone");
  report.weight = parseCount(body, "weight");
  report.leaving = body.flag("leaving").value_or(false);
  for (const JsonBody& grant : body.objects("released")) {
    grant.allowOnly({"partition", "epoch", "release"});  // a grant may be sent back as it came
    report.released.push_back({grant.requiredText("partition"), LogIndex(grant.requiredNumber("epoch"))});
  }
  limitEntries("released", report.released.size());
  for (const JsonBody& grant : body.objects("failed")) {
    grant.allowOnly({"partition", "epoch", "reason"});
    // A long reason is cut, because a refusal would cost the lease.
    const std::string reason = cutUtf8(oneLine(grant.text("reason").value_or("")), kMaxFailureReason);
    report.failed.push_back({grant.requiredText("partition"), LogIndex(grant.requiredNumber("epoch")),
                             reason.empty() ? "no reason given" : reason});
  }
  limitEntries("failed", report.failed.size());
  report.maxPartitions = parseCount(body, "max_partitions").value_or(0);
  report.needsGroup = body.flag("create") == false;
  return report;
}

std::vector<PartitionLoad> parseLoads(const JsonBody& body) {
  std::vector<PartitionLoad> loads;
  const std::optional<JsonBody> all = body.object("load");
  if (!all) return loads;
  for (const auto& [partition, text] : all->scalars()) {
    double load = -1;
    const char* const end = text.data() + text.size();
    if (std::from_chars(text.data(), end, load).ptr != end || !(load >= 0 && load <= kHighestLoad))
      refuseRequest("the load of " + inQuotes(partition) + " must be a number from 0 to 1e18, it is " +
                    inQuotes(text));
    loads.push_back(PartitionLoad::of(partition, load));
  }
  limitEntries("load", loads.size());
  return loads;
}

// A worker whose node dies has spent up to two waits of its lease, and stops a fifth of the TTL early. An
// engine needs seconds to replace a dead leader, which the rest of the lease must cover.
Duration maxWaitOf(const WorkerRecord& worker, const Membership& membership) {
  return worker.ttl / (membership.quorumOutside ? 6 : 3);
}

// Waits until the grants of a run differ from those that the worker has seen.
class GrantsPoll final : public LongPoll {
 public:
  GrantsPoll(const Cluster& api, ReportWorker run, LogIndex version, StreamAuthorization permit)
      : api_(api), run_(std::move(run)), version_(version), permit_(std::move(permit)) {}

  void describe(Interest& interest) const override {
    interest.subjects = {subjectOf(Topic::Worker, workerKey(run_.group, run_.worker))};
  }

  std::optional<Response> look() override {
    const auto state = api_.reader.state();
    permit_.require(*state);
    if (workerIn(*state).version != version_) return response(*state);
    requireNotCutOff(api_);
    return std::nullopt;
  }
  Response giveUp() override { return response(*api_.reader.state()); }

 private:
  const WorkerRecord& workerIn(const ClusterState& state) const {
    // The node may have found this out while the request was waiting.
    if (api_.local.lineage().oldCopy != 0)
      throw RequestError(errorOf(Outcome{OutcomeCode::WorkerEnded, {}, 0, facade::kOldCopyAdvice}));
    if (api_.local.lineage().secondCluster) throw RequestError(wrongCluster(api_.local.node().problem));
    const WorkerRecord* worker = findRun(state, run_);
    if (worker == nullptr)
      throw RequestError(
          errorOf(Outcome{OutcomeCode::WorkerEnded,
                          {},
                          0,
                          "worker " + inQuotes(run_.worker) + " has left, or has lost its lease"}));
    if (worker->status == WorkerStatus::Evicted) throw RequestError(errorOf(evictedWorker(state, *worker)));
    return *worker;
  }

  Response response(const ClusterState& state) const {
    Response response = jsonResponse(grantsJson(state, workerIn(state)));
    response.position = positionOf(state);
    return response;
  }

  const Cluster& api_;
  const ReportWorker run_;
  const LogIndex version_;
  const StreamAuthorization permit_;
};

Response workerResponse(const std::string& id, std::string_view status, const Outcome& outcome) {
  JsonText json;
  json.beginObject().field("id", id).field("status", status).field("index", outcome.index.value);
  return jsonResponse(json.endObject().take());
}

// The replay of old logs needs the released wording of this refusal, so it is improved here and not in apply.
Outcome withCreationHint(Outcome refusal) {
  constexpr std::size_t kLength = released_messages::kGroupCreationHint.size();
  if (released_messages::kindOf(refusal.message) == released_messages::Kind::GroupNotCreated)
    refusal.message.replace(refusal.message.size() - kLength, kLength,
                            "to create it, set the number of partitions (in the CLI: --partitions N)");
  return refusal;
}

// Returns whether a client could repeat such a report at will, and get a log entry for each. Releases and
// failures are limited by the worker's grants.
bool joinsOrRedefines(const ClusterState& state, const ReportWorker& report) {
  const WorkerRecord* worker = findRun(state, report);
  if (worker == nullptr) return state.exists() && !whyNotReport(state, report);
  return report.address.value_or(worker->address) != worker->address ||
         report.zone.value_or(worker->zone) != worker->zone ||
         report.weight.value_or(worker->weight) != worker->weight;
}

class WorkersHandler {
 public:
  WorkersHandler(const Cluster& api, ClientLimits& limits) : api_(api), limits_(limits) {}
  void addTo(Router& router);

 private:
  void renew(Call& call) const;
  void leave(Call& call) const;
  void control(Call& call, ControlWorker::Action action) const;

  const Cluster& api_;
  ClientLimits& limits_;
};

// Renewals do not count against the limit of writes: a refusal would cost the lease.
void WorkersHandler::addTo(Router& router) {
  const RequiredAccess writes = RequiredAccess::writeGroup();
  const std::string worker = "/v1/groups/{group}/workers/{worker}";
  const Endpoint renewal = [this](Call& call) { renew(call); };
  router.addUrgent({Method::post, worker, writes.withoutRateLimit(), kMaxReportBody,
                    offloadLargeBodies(api_, renewal, kMaxInlineReport)});
  router.add({Method::del, worker, writes, 0, [this](Call& call) { leave(call); }});
  using Action = ControlWorker::Action;
  for (const Action action : {Action::Drain, Action::Undrain, Action::Evict})
    router.add({Method::post, worker + "/" + std::string(toString(action)), writes, 0,
                [this, action](Call& call) { control(call, action); }});
}

void WorkersHandler::renew(Call& call) const {
  const MonotonicTime came = std::chrono::steady_clock::now();
  const Duration wait = waitIn(Query(call.request.query, {"wait"}), Duration{});
  const JsonBody body = JsonBody::parseLimited(jsonIn(call.request), kMaxReportValues);
  body.allowOnly({"run", "version", "released", "partitions", "ttl", "address", "zone", "weight", "load",
                  "leaving", "failed", "max_partitions", "create"});
  RenewWorkerDuty duty{parseReport(body, call.path), parseLoads(body), std::string(call.by),
                       body.number("version")};
  // A worker that polls without `wait` has no use for the version, and may always send the default.
  if (duty.version == 0U && call.request.query.empty()) duty.version.reset();
  if (joinsOrRedefines(*api_.reader.state(), duty.report)) limits_.countJoin(call.request.remoteAddress);
  auto renewed = [this, came, wait, run = ReportWorker{call.path[0], call.path[1], duty.report.run},
                  version = LogIndex(body.number("version").value_or(0)),
                  permit = StreamAuthorization(call, *api_.reader.state())](Responder& to,
                                                                            const Outcome& outcome) {
    if (!outcome.applied()) throw RequestError(errorOf(withCreationHint(outcome)));
    const auto state = api_.reader.state();
    // An older state may have grants that have been revoked.
    requireRenewalApplied(*state, outcome.index);
    const WorkerRecord* worker = findRun(*state, run);
    const Duration longest = worker != nullptr ? maxWaitOf(*worker, *api_.reader.membership()) : Duration{};
    to.poll(came + std::min(wait, longest), std::make_unique<GrantsPoll>(api_, run, version, permit));
  };
  auto done = withAnswer<Outcome>(call.responder, std::move(renewed));
  facade::renewWorker(api_, std::move(duty), clusterDeadline(), std::move(done));
}

// A request without `run` may come from anybody while the worker is still working, so it only evicts the
// worker.
void WorkersHandler::leave(Call& call) const {
  const Query query(call.request.query, {"run"});
  const std::string &group = call.path[0], &id = call.path[1];
  if (const auto run = query.text("run"))
    return proposeFor(api_, call, EndWorker{group, id, *run},
                      [id](const Outcome& outcome) { return workerResponse(id, "left", outcome); });
  proposeFor(api_, call, ControlWorker{group, id, ControlWorker::Action::Evict},
             [id](const Outcome& outcome) { return workerResponse(id, "evicted", outcome); });
}

void WorkersHandler::control(Call& call, ControlWorker::Action action) const {
  const Query query(call.request.query, {});
  proposeFor(api_, call, ControlWorker{call.path[0], call.path[1], action}, respondWithIndex);
}

}  // namespace

void addWorkersRoutes(Router& router, const Backends& backends, ClientLimits& limits) {
  router.mount<WorkersHandler>(backends.cluster, limits);
}

}  // namespace clusterkit::http
