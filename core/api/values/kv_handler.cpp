// GET, PUT, DELETE /v1/kv/{key}; GET, POST, DELETE /v1/kv.
#include "api/common/api_answers.hpp"
#include "api/common/caller_permissions.hpp"
#include "api/common/endpoint_call.hpp"
#include "api/common/list_size.hpp"
#include "api/common/request_fields.hpp"
#include "api/common/state_reads.hpp"
#include "api/values/lock_wait.hpp"
#include "api/values/routes.hpp"
#include "api/values/transaction_json.hpp"
#include "api/values/value_json.hpp"
#include "base/json_text.hpp"
#include "base/units.hpp"

namespace clusterkit::http {
namespace {

constexpr const char* kTtlHeader = "X-ClusterKit-Ttl";
// A valid transaction has at most 1,200 JSON values. The margin lets a longer one get a better message.
constexpr std::size_t kMaxTransactionValues = 16384;
constexpr std::size_t kMaxTransactionBody = 2 * kMaxTransactionBytes;  // room for base64 and escapes
constexpr std::size_t kPageBytes = 4 * 1024 * 1024;                    // of the values in a list
constexpr std::size_t kFewResultBytes = 16 * 1024;                     // are written on the node loop

// A condition that is not looked at would be worse than one that is refused.
void refuseConditions(const Request& request) {
  for (const char* name : {"If-Match", "If-None-Match", "If-Unmodified-Since"})
    if (request.headers.find(name) != nullptr)
      refuseRequest(std::string(name) +
                    " is not supported; use ?cas=VERSION, where 0 means that the key must not exist");
}

std::optional<Fence> fenceIn(const Query& query) {
  const auto group = query.text("group"), partition = query.text("partition"), lock = query.text("lock");
  const auto epoch = query.number("epoch"), index = query.number("lock_index");
  const bool byGrant = group || partition || epoch, byLock = lock || index;
  if (!byGrant && !byLock) return std::nullopt;
  if (group && !group->empty() && partition && epoch && !byLock)
    return Fence{*group, *partition, LogIndex(*epoch)};
  if (lock && index && !byGrant) return Fence{{}, *lock, LogIndex(*index)};
  refuseRequest("a fenced write names either group, partition and epoch, or lock and lock_index");
}

// Consul's keys are a separate key space with the same permissions. This API can only read them.
LockSpace keySpaceIn(const Query& query) {
  return query.choice("space", {"values", "consul"}) == 0 ? LockSpace::Values : LockSpace::Consul;
}

std::uint64_t keyVersionOf(const StoredValue& value) { return value.version; }
std::uint64_t keyVersionOf(const ConsulValue& value) { return value.changedAt.value; }

const ValueTtl* keyTtlOf(const ClusterState& state, LockSpace space, const std::string& key) {
  return space == LockSpace::Values ? state.valueTtls.find(key) : nullptr;
}

template <class Value>
Response valueResponse(const ClusterState& state, LockSpace space, const std::string& key,
                       const Value* value) {
  if (value == nullptr) {
    Response absent = errorResponse({ErrorCode::notFound, "there is no value under this key"});
    absent.position = positionOf(state);
    return absent;
  }
  Response response;
  response.contentType = kOctets;
  response.body = Body(value->bytes.pointer());
  response.with(kVersionHeader, std::to_string(keyVersionOf(*value)));
  if (const ValueTtl* lives = keyTtlOf(state, space, key))
    response.with(kTtlHeader, formatDuration(lives->ttl));
  if (const LockRecord* lock = state.findLock(space, key))
    response.with(kLockSessionHeader, lock->session)
        .with(kLockIndexHeader, std::to_string(lock->index.value));
  response.position = positionOf(state);
  return response;
}

struct Page {
  std::string prefix;
  std::optional<std::string> after;  // the last key of the page before
  std::uint64_t limit = kDefaultEntries;
  bool withValues = false;
  LockSpace space = LockSpace::Values;
};

template <class Keys>
auto firstOf(const Keys& keys, const Page& page) {
  const std::string after = page.after.value_or("");
  auto value = after > page.prefix ? keys.after(after) : keys.from(page.prefix);
  if (page.after && value && value->key == after) ++value;
  return value;
}

template <class Keys>
bool isLargePage(const Keys& keys, const Page& page) {
  if (!page.withValues && page.limit <= kMaxInlineEntries) return false;
  return isLargeRange(firstOf(keys, page), page.prefix, page.limit, [&page](const auto& entry) {
    return entry.key.size() + (page.withValues ? entry.value.bytes.size() : 0);
  });
}

template <class Keys>
Response keyPageResponse(const ClusterState& state, const Keys& keys, const Page& page) {
  auto value = firstOf(keys, page);
  JsonText json;
  json.beginObject().key("keys").beginArray();
  std::string last;
  std::size_t bytes = 0;
  for (std::uint64_t listed = 0; listed < page.limit && value && value->key.starts_with(page.prefix);
       ++listed, ++value) {
    bytes += value->value.bytes.size();
    if (page.withValues && bytes > kPageBytes) break;
    json.beginObject().field("key", value->key).field("version", keyVersionOf(value->value));
    json.field("size", value->value.bytes->size());
    if (const ValueTtl* lives = keyTtlOf(state, page.space, value->key))
      json.field("ttl", formatDuration(lives->ttl));
    if (page.withValues) writeValueBytes(json, value->value.bytes);
    json.endObject();
    last = value->key;
  }
  json.endArray();
  const bool more = static_cast<bool>(value) && value->key.starts_with(page.prefix);
  json.flag("has_more", more);
  if (more) json.field("next_after", last);
  json.endObject();
  Response response = jsonResponse(json.take());
  response.position = positionOf(state);
  return response;
}

Response written(const std::string& key, const Outcome& outcome) {
  JsonText json;
  json.beginObject()
      .field("key", key)
      .field("version", outcome.version)
      .field("index", outcome.index.value)
      .endObject();
  return jsonResponse(json.take()).with(kVersionHeader, std::to_string(outcome.version));
}

void respondWithResults(Responder& responder, const std::vector<ValueOperation>& operations,
                        Outcome outcome) {
  if (!outcome.applied()) throw RequestError(errorOf(outcome));
  if (outcome.results.size() != operations.size())
    throw RequestError(
        ErrorCode::unknownOutcome,
        "the transaction was applied at index " + std::to_string(outcome.index.value) +
            ", but this node's disk is full; another node has the results for its Idempotency-Key",
        Applied::unknown);
  const std::size_t bytes = weightOfResults(outcome.results);
  if (bytes <= kFewResultBytes) return responder.respond(jsonResponse(resultsJson(operations, outcome)));
  Continuation write = [operations, outcome = std::move(outcome)](Responder& to) {
    to.respond(jsonResponse(resultsJson(operations, outcome)));
  };
  if (bytes <= kMaxInlineBytes) return responder.resume(std::move(write));
  responder.offload(std::move(write));
}

class KvHandler {
 public:
  explicit KvHandler(const Cluster& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void get(Call& call) const;
  void put(Call& call) const;
  void remove(Call& call) const;
  void list(Call& call) const;
  void removePrefix(Call& call) const;
  void transact(Call& call) const;

  const Cluster& api_;
};

void KvHandler::addTo(Router& router) {
  router.add({Method::get, "/v1/kv", RequiredAccess::readKeys(), 0, [this](Call& call) { list(call); }});
  router.add({Method::post, "/v1/kv", RequiredAccess::transaction(), kMaxTransactionBody,
              offloadLargeBodies(api_, [this](Call& call) { transact(call); })});
  router.add(
      {Method::del, "/v1/kv", RequiredAccess::writeKeys(), 0, [this](Call& call) { removePrefix(call); }});
  router.add(
      {Method::get, "/v1/kv/{key...}", RequiredAccess::readKey(), 0, [this](Call& call) { get(call); }});
  router.add({Method::put, "/v1/kv/{key...}", RequiredAccess::writeKey(), kMaxValueBytes,
              [this](Call& call) { put(call); }});
  router.add(
      {Method::del, "/v1/kv/{key...}", RequiredAccess::writeKey(), 0, [this](Call& call) { remove(call); }});
}

void KvHandler::get(Call& call) const {
  const Query query(call.request.query, {"consistency", "space"});
  const LockSpace space = keySpaceIn(query);
  const std::string key = space == LockSpace::Values ? checkedKey(call.path[0]) : call.path[0];
  answerFromState(api_, call, query, [key, space](const ClusterState& state) {
    return space == LockSpace::Values ? valueResponse(state, space, key, state.findValue(key))
                                      : valueResponse(state, space, key, state.consulValues.find(key));
  });
}

void KvHandler::put(Call& call) const {
  const Query query(call.request.query, {"cas", "ttl", "acquire", "wait", "release", "group", "partition",
                                         "epoch", "lock", "lock_index"});
  refuseConditions(call.request);
  const std::string& key = checkedKey(call.path[0]);
  const auto taker = query.text("acquire"), holder = query.text("release");
  if (query.has("cas") + query.has("acquire") + query.has("release") > 1)
    refuseRequest("cas, acquire and release are mutually exclusive");
  std::optional<Fence> fence = fenceIn(query);
  if (fence && (taker || holder)) refuseRequest("a fenced write cannot be combined with acquire or release");
  const Duration ttl = parseValueTtl(query.text("ttl"));
  if (query.has("ttl") && (taker || holder))
    refuseRequest(
        "ttl cannot be combined with acquire or release; use a session with behavior delete to expire its "
        "keys");
  const auto answer = [key](const Outcome& outcome) { return written(key, outcome); };
  if (query.has("wait") && !taker) refuseRequest("wait applies only to acquire");
  const auto wait = query.has("wait") ? std::optional(waitIn(query, {})) : std::nullopt;
  if (taker) return acquireLock(api_, call, {key, call.request.body, *taker}, wait);
  if (holder) return proposeFor(api_, call, ReleaseLock{key, call.request.body, *holder}, answer);
  proposeFor(api_, call, SetValue{key, call.request.body, query.number("cas"), std::move(fence), ttl},
             answer);
}

void KvHandler::remove(Call& call) const {
  const Query query(call.request.query, {"cas", "group", "partition", "epoch", "lock", "lock_index"});
  refuseConditions(call.request);
  const std::string& key = checkedKey(call.path[0]);
  proposeFor(api_, call, DeleteValue{key, query.number("cas"), fenceIn(query)},
             [key](const Outcome& outcome) { return written(key, outcome); });
}

void KvHandler::list(Call& call) const {
  const Query query(call.request.query, {"prefix", "limit", "after", "values", "consistency", "space"});
  Page page{query.text("prefix").value_or(""), query.text("after"),
            query.number("limit", kDefaultEntries, 1, kMostEntries), query.flag("values"), keySpaceIn(query)};
  const auto respond = [page](const ClusterState& state) {
    return page.space == LockSpace::Values ? keyPageResponse(state, state.values, page)
                                           : keyPageResponse(state, state.consulValues, page);
  };
  const auto isLarge = [page](const ClusterState& state) {
    return page.space == LockSpace::Values ? isLargePage(state.values, page)
                                           : isLargePage(state.consulValues, page);
  };
  listFromState(api_, call, query, isLarge, respond);
}

void KvHandler::removePrefix(Call& call) const {
  const Query query(call.request.query, {"prefix", "limit"});
  refuseConditions(call.request);
  const auto prefix = query.text("prefix");
  if (!prefix) refuseRequest("query parameter 'prefix' is required; an empty prefix deletes all keys");
  ValueOperation operation{ValueOperation::Kind::DeletePrefix, *prefix};
  operation.limit = query.number("limit", 0, 1, kMaxDeletedAtOnce);
  proposeFor(api_, call, ChangeValues{{}, {operation}}, [prefix = *prefix](const Outcome& outcome) {
    JsonText json;
    json.beginObject().field("prefix", prefix).field("deleted", outcome.results.at(0).deleted);
    return jsonResponse(json.field("index", outcome.index.value).endObject().take());
  });
}

void KvHandler::transact(Call& call) const {
  const Query query(call.request.query, {});
  refuseConditions(call.request);
  ChangeValues transaction =
      parseValueTransaction(JsonBody::parseLimited(jsonIn(call.request), kMaxTransactionValues));
  for (const AccessRule& rule : requiredPermissions(transaction))
    requirePermission(call.by, *api_.reader.state(), rule);
  WriteOptions options = writeOptions(call);
  auto done = withAnswer<Outcome>(call.responder,
                                  [operations = transaction.operations](Responder& to, Outcome outcome) {
                                    respondWithResults(to, operations, std::move(outcome));
                                  });
  api_.proposer.propose(std::move(transaction), std::move(options), std::move(done));
}

}  // namespace

void addKvRoutes(Router& router, const Backends& backends) { router.mount<KvHandler>(backends.cluster); }

}  // namespace clusterkit::http
