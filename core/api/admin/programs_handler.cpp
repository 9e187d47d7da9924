// PUT and DELETE /v1/programs/{name}: a program tells this node how far its own hooks have come.
// GET /v1/sinks lists these programs. POST /v1/programs/{name}/retire forgets one that is no longer used.
#include "api/admin/routes.hpp"
#include "api/common/api_answers.hpp"
#include "api/common/request_fields.hpp"
#include "api/common/service_permissions.hpp"
#include "base/json_text.hpp"
#include "base/utf8.hpp"
#include "cluster/model/copy_waits.hpp"
#include "placement/partition_id.hpp"

namespace clusterkit::http {
namespace {

// A report may name every partition as failed.
constexpr std::size_t kMaxProgramReport = std::size_t{kMaxPartitionCount} * 20 + 32768;
// Each partition may have a JSON value in `failed_partitions` and one in `errors`. The calls have few.
constexpr std::size_t kMaxProgramReportValues = std::size_t{kMaxPartitionCount} * 3;

std::string requireName(const std::string& what, std::string name) {
  if (!isProgramName(name))
    refuseRequest(what + " '" + name.substr(0, 2 * kMaxProgramName) + "': expected up to " +
                  std::to_string(kMaxProgramName) + " letters, digits, '.', '_' or '-'");
  return name;
}

FailedPartitions parseFailures(const JsonBody& body) {
  FailedPartitions failed{body.texts("failed_partitions")};
  for (const std::string& error : body.texts("errors"))
    failed.errors.emplace_back(cutUtf8(error, kMaxCopyErrorBytes));
  if (failed.errors.size() > failed.named.size())
    refuseRequest(
        "errors has more entries than failed_partitions: give one for each of the first partitions");
  for (const std::string& partition : failed.named)
    if (!parsePartitionId(partition))
      refuseRequest("failed_partitions has '" + partition + "': expected an ID such as partition-7");
  failed.count = parseCount(body, "failed_count").value_or(failed.named.size());
  if (failed.count < failed.named.size() || (failed.count > 0 && failed.named.empty()))
    refuseRequest("failed_count = " + std::to_string(failed.count) + ", but failed_partitions names " +
                  std::to_string(failed.named.size()) +
                  ": count all failed partitions, and name at least one");
  return failed;
}

std::optional<CallsReport> parseCalls(const JsonBody& body) {
  const auto given = body.object("calls");
  if (!given) return std::nullopt;
  given->allowOnly({"map_index", "running", "finished"});
  CallsReport calls{LogIndex(given->requiredNumber("map_index")), given->texts("running")};
  for (const JsonBody& one : given->objects("finished")) {
    one.allowOnly({"id", "error"});
    calls.finished.push_back({one.requiredText("id"), one.text("error")});
    if (auto& error = calls.finished.back().error) error = std::string(cutUtf8(*error, kMaxCopyErrorBytes));
  }
  return calls;
}

void writeCalls(JsonText& json, const std::vector<ProgramCall>& calls) {
  json.key("calls").beginArray();
  for (const ProgramCall& call : calls) {
    const bool isMerge = call.kind == ProgramCall::Kind::Merge;
    json.beginObject().field("id", call.id).field("callback", isMerge ? "merge" : "drop");
    json.field("partition", call.partition);
    if (isMerge) json.field("source", call.source);
    json.endObject();
  }
  json.endArray();
}

Response emptyObject() { return jsonResponse("{}"); }

Response grantResponse(const ProgramGrant& grant, bool hasCallbacks) {
  if (!grant.refusal.empty()) throw RequestError(ErrorCode::conflict, grant.refusal, Applied::no);
  if (!grant.isAccepted)
    throw RequestError(
        ErrorCode::quotaExceeded,
        std::to_string(kMaxPrograms) + " processes already report to this node, which is the limit",
        Applied::no);
  if (!grant.isRequired) return emptyObject();
  JsonText json;
  json.beginObject().flag("admitted", grant.isAdmitted);
  if (grant.isAdmitted) json.field("index", grant.index.value);
  if (grant.lease > Duration()) json.field("lease_ms", grant.lease / std::chrono::milliseconds(1));
  if (hasCallbacks) writeCalls(json, grant.calls);
  return jsonResponse(json.endObject().take());
}

// The hook of an embedded node is retired like a program.
void retireProgram(const Cluster& api, Call& call) {
  const Query none(call.request.query, {});
  const std::string& name = call.path[0];
  proposeFor(
      api, call, RetireHook{name == kCallbacks ? name : hookNameOfProgram(requireName("program", name))},
      [](const Outcome& outcome) {
        return jsonResponse(JsonText().beginObject().field("nodes", outcome.version).endObject().take());
      });
}

void reportProgram(const Cluster& api, ProgramApi& programs, Call& call) {
  authorizeFollowedService(call, *api.reader.state());
  const Query query(call.request.query, {"run"});
  const JsonBody body = JsonBody::parseLimited(call.request.body, kMaxProgramReportValues);
  body.allowOnly(
      {"handled", "pending_calls", "failed_partitions", "failed_count", "errors", "missed", "calls"});
  std::optional<CallsReport> calls = parseCalls(body);
  const bool hasCallbacks = calls.has_value();
  ProgramReport report{
      requireName("program", call.path[0]),
      requireName("run", query.text("run").value_or("")),
      hasCallbacks && !parseCount(body, "handled") ? kAllEvents : EventSeq(body.requiredNumber("handled")),
      parseCount(body, "pending_calls").value_or(0),
      parseFailures(body),
      EventSeq(parseCount(body, "missed").value_or(0)),
      std::move(calls)};
  programs.reportProgram(std::move(report),
                         answerTo<ProgramGrant>(call.responder, [hasCallbacks](const ProgramGrant& grant) {
                           return grantResponse(grant, hasCallbacks);
                         }));
}

void endProgram(const Cluster& api, ProgramApi& programs, Call& call) {
  authorizeFollowedService(call, *api.reader.state());
  const Query query(call.request.query, {"run"});
  std::string name = requireName("program", call.path[0]);
  std::string run = requireName("run", query.text("run").value_or(""));
  programs.endProgram(std::move(name), std::move(run),
                      answerTo<bool>(call.responder, [](bool) { return emptyObject(); }));
}

}  // namespace

// A report can delay moves, so a token that may only read cannot send one. It renews a lease, so it is served
// under overload.
void addProgramsRoutes(Router& router, const Backends& backends) {
  const RequiredAccess access = RequiredAccess::writeFollowedService().withoutRateLimit();
  const Cluster& api = backends.cluster;
  ProgramApi& programs = backends.programs;
  router.addUrgent({Method::put, "/v1/programs/{name}", access, kMaxProgramReport,
                    [&api, &programs](Call& call) { reportProgram(api, programs, call); }});
  router.add({Method::del, "/v1/programs/{name}", access, 0,
              [&api, &programs](Call& call) { endProgram(api, programs, call); }});
  router.add({Method::post, "/v1/programs/{name}/retire", RequiredAccess::write(AccessArea::Nodes), 0,
              [&api](Call& call) { retireProgram(api, call); }});
}

}  // namespace clusterkit::http
