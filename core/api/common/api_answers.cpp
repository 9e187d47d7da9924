#include "api/common/api_answers.hpp"

#include <algorithm>

#include "base/released_messages.hpp"
#include "base/sha256.hpp"
#include "base/text.hpp"
#include "cluster/codec/event_json.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

ErrorCode codeOf(OutcomeCode code) {
  switch (code) {
    case OutcomeCode::InvalidArgument: return ErrorCode::invalid;
    case OutcomeCode::TooLarge:
    case OutcomeCode::ValueTooLarge: return ErrorCode::tooLarge;
    case OutcomeCode::QuotaExceeded: return ErrorCode::quotaExceeded;
    case OutcomeCode::LockDelayed: return ErrorCode::lockDelayed;
    case OutcomeCode::NotFound: return ErrorCode::notFound;
    case OutcomeCode::WorkerEnded: return ErrorCode::gone;
    case OutcomeCode::NoCluster: return ErrorCode::notReady;
    default: return ErrorCode::conflict;  // all others: refused because of the present state
  }
}

struct FailureRow {
  FailureKind kind;
  ErrorCode code;
  Applied applied = Applied::no;
};
constexpr FailureRow kFailures[] = {
    {FailureKind::NoLeader, ErrorCode::noLeader},
    {FailureKind::NotLeader, ErrorCode::notLeader},
    {FailureKind::NotReady, ErrorCode::notReady},
    {FailureKind::Unavailable, ErrorCode::unavailable},
    {FailureKind::NoSpace, ErrorCode::noSpace},
    {FailureKind::Refused, ErrorCode::conflict},
    {FailureKind::Removed, ErrorCode::gone},
    {FailureKind::NotFound, ErrorCode::notFound},
    {FailureKind::Invalid, ErrorCode::invalid},
    {FailureKind::TooLarge, ErrorCode::tooLarge},
    {FailureKind::Unsupported, ErrorCode::notImplemented},
    {FailureKind::TimedOut, ErrorCode::timeout, Applied::unknown},
    {FailureKind::Unknown, ErrorCode::unknownOutcome, Applied::unknown},
};

}  // namespace

Error errorOf(const Outcome& refused) {
  Error error{codeOf(refused.code), refused.message, Applied::no};
  if (error.message.empty()) error.message = toString(refused.code);
  if (refused.code != OutcomeCode::NoCluster) error.name = toString(refused.code);
  if (refused.code == OutcomeCode::VersionConflict) error.version = refused.version;
  error.condition = refused.condition;
  if (refused.code == OutcomeCode::LockDelayed)
    error.retryAfter = std::chrono::ceil<std::chrono::seconds>(std::chrono::milliseconds(refused.version));
  // Nothing was changed now, but the first request with this key may have changed something long ago.
  if (refused.code == OutcomeCode::IdempotencyExpired) error.applied = Applied::unknown;
  return error;
}

Error errorOf(const Failure& failure) {
  for (const FailureRow& row : kFailures) {
    if (row.kind == failure.kind) return Error{row.code, failure.message, row.applied};
  }
  return Error{ErrorCode::internal, failure.message, Applied::unknown};
}

WriteOptions writeOptions(const Call& call) {
  const Request& request = call.request;
  WriteOptions options;
  options.deadline = clusterDeadline();
  options.by = call.by;
  const std::string* key = request.headers.find("Idempotency-Key");
  if (key == nullptr) return options;
  if (request.headers.count("Idempotency-Key") > 1 || key->empty() || key->size() > kMaxIdempotencyKeyBytes) {
    throw RequestError(ErrorCode::invalid, "Idempotency-Key must be given once, with 1 to 255 bytes",
                       Applied::no);
  }
  options.idempotency = Idempotency{*key, LogIndex()};
  if (const std::string* known = request.headers.find(kIndexHeader)) {
    const auto index = parseDecimal(*known);
    if (!index)
      throw RequestError(ErrorCode::invalid, std::string(kIndexHeader) + " must be a number", Applied::no);
    options.idempotency->knownIndex = LogIndex(*index);
  }
  return options;
}

WriteOptions writeOptionsByRequest(const Call& call) {
  WriteOptions options = writeOptions(call);
  const Request& request = call.request;
  if (options.idempotency)
    options.idempotency->request = sha256(std::string(nameOf(request.method)) + ' ' + request.path + '?' +
                                          request.query + ' ' + request.body);
  return options;
}

void requireCluster(const ClusterState& state) {
  if (!state.exists()) {
    throw RequestError(ErrorCode::notReady, released_messages::kNotInCluster, Applied::no);
  }
}

const NodeRecord& requireNode(const ClusterState& state, const NodeId& id) {
  requireCluster(state);
  if (const NodeRecord* node = state.findNode(id)) return *node;
  std::vector<std::string> ids;
  for (const auto& entry : state.nodes) ids.push_back(entry.key);
  const std::string nearest = nearestName(id, ids);
  throw RequestError(ErrorCode::notFound,
                     "there is no node " + id + (nearest.empty() ? "" : "; did you mean " + nearest + "?"),
                     Applied::no);
}

void requireRenewalApplied(const ClusterState& state, LogIndex index) {
  if (state.appliedIndex < index)
    throw RequestError(ErrorCode::unavailable, "this node is behind the leader: try another node",
                       Applied::unknown);
}

Response respondWithIndex(const Outcome& outcome) {
  JsonText json;
  return jsonResponse(json.beginObject().field("index", outcome.index.value).endObject().take());
}

Position positionOf(const ClusterState& state) { return {state.appliedIndex, state.mapEpoch()}; }

Callback<Outcome> answerLargeWrite(Responder& responder, std::function<Response(const Outcome&)> respond) {
  return withAnswer<Outcome>(responder, [write = std::move(respond)](Responder& to, const Outcome& outcome) {
    if (!outcome.applied()) throw RequestError(errorOf(outcome));
    to.offload([write, outcome](Responder& later) { later.respond(write(outcome)); });
  });
}

Response madeElsewhere(const Outcome& outcome) {
  JsonText json;
  json.beginObject().field("index", outcome.index.value);
  json.field("message", "done; this node cannot show it, because its disk is full").endObject();
  return jsonResponse(json.take());
}

void writeAge(JsonText& json, const NodeView& node) {
  json.key("age_ms");
  if (const auto age = node.age())
    json.integer(age->count());
  else
    json.null();
}

void writeWarnings(JsonText& json, const NodeView& node) {
  if (node.warnings.empty()) return;
  json.key("warnings").beginArray();
  for (const std::string& warning : node.warnings) json.string(warning);
  json.endArray();
}

Error foreignData(std::string problem) {
  Error error{ErrorCode::conflict, std::move(problem), Applied::no};
  error.name = "foreign_data";
  return error;
}

Error staleMap(const std::string& reason) {
  Error error{ErrorCode::noLeader,
              reason + "; ask another node, or add consistency=local to accept an outdated response"};
  error.name = "stale_map";
  return error;
}

void writeLastSync(JsonText& json, const NodeView& node) {
  json.key("last_sync");
  if (node.lastSync)
    json.string(rfc3339(*node.lastSync));
  else
    json.null();
}

}  // namespace clusterkit::http
