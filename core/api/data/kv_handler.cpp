// GET, PUT, DELETE /v1/kv/{key}; GET /v1/kv.
#include "api/common/api_answers.hpp"
#include "api/common/state_reads.hpp"
#include "api/data/routes.hpp"
#include "base/json_text.hpp"

namespace clusterkit::http {
namespace {

const std::string& checkedKey(const std::string& key) {
  if (key.empty() || key.size() > kMaxKeyBytes) {
    throw RequestError(ErrorCode::invalid,
                       "a key must have 1 to 512 bytes, this one has " + std::to_string(key.size()),
                       Applied::no);
  }
  return key;
}

// A condition that is not looked at would be worse than one that is refused.
void refuseConditions(const Request& request) {
  for (const char* name : {"If-Match", "If-None-Match", "If-Unmodified-Since"})
    if (request.headers.find(name) != nullptr)
      refuseRequest(std::string(name) + " is not understood here; ask with ?cas=VERSION, 0: must not exist");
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

Response valueResponse(const ClusterState& state, const std::string& key) {
  const StoredValue* value = state.findValue(key);
  if (value == nullptr) {
    Response absent = errorResponse({ErrorCode::notFound, "there is no value under this key"});
    absent.position = positionOf(state);
    return absent;
  }
  Response response;
  response.contentType = kOctets;
  response.body = Body(value->bytes.pointer());
  response.with(kVersionHeader, std::to_string(value->version));
  if (const LockRecord* lock = state.findLock(LockSpace::Values, key))
    response.with(kLockSessionHeader, lock->session)
        .with(kLockIndexHeader, std::to_string(lock->index.value));
  response.position = positionOf(state);
  return response;
}

struct Page {
  std::string prefix;
  std::optional<std::string> after;  // the last key of the page before
  std::uint64_t limit = kDefaultEntries;
};

Response pageResponse(const ClusterState& state, const Page& page) {
  const std::string after = page.after.value_or("");
  auto value = after > page.prefix ? state.values.after(after) : state.values.from(page.prefix);
  if (page.after && value && value->key == after) ++value;
  JsonText json;
  json.beginObject().key("keys").beginArray();
  std::string last;
  for (std::uint64_t listed = 0; listed < page.limit && value && value->key.starts_with(page.prefix);
       ++listed, ++value) {
    json.beginObject().field("key", value->key).field("version", value->value.version);
    json.field("size", value->value.bytes->size()).endObject();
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

// The body of an acquisition, and its headers, say what a fencing check needs.
Response acquired(const std::string& key, const Outcome& outcome) {
  JsonText json;
  json.beginObject().field("key", key).field("version", outcome.index.value);
  json.field("index", outcome.index.value).field("lock_index", outcome.version).endObject();
  return jsonResponse(json.take())
      .with(kVersionHeader, std::to_string(outcome.index.value))
      .with(kLockIndexHeader, std::to_string(outcome.version));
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
  void acquire(Call& call, AcquireLock wish) const;

  const Cluster& api_;
};

void KvHandler::addTo(Router& router) {
  router.add({Method::get, "/v1/kv", RequiredAccess::readKeys(), 0, [this](Call& call) { list(call); }});
  router.add(
      {Method::get, "/v1/kv/{key...}", RequiredAccess::readKey(), 0, [this](Call& call) { get(call); }});
  router.add({Method::put, "/v1/kv/{key...}", RequiredAccess::writeKey(), kMaxValueBytes,
              [this](Call& call) { put(call); }});
  router.add(
      {Method::del, "/v1/kv/{key...}", RequiredAccess::writeKey(), 0, [this](Call& call) { remove(call); }});
}

void KvHandler::get(Call& call) const {
  const Query query(call.request.query, {"consistency"});
  answerFromState(api_, call, query, [key = checkedKey(call.path[0])](const ClusterState& state) {
    return valueResponse(state, key);
  });
}

void KvHandler::put(Call& call) const {
  const Query query(call.request.query,
                    {"cas", "acquire", "release", "group", "partition", "epoch", "lock", "lock_index"});
  refuseConditions(call.request);
  const std::string& key = checkedKey(call.path[0]);
  const auto taker = query.text("acquire"), holder = query.text("release");
  if (query.has("cas") + query.has("acquire") + query.has("release") > 1)
    refuseRequest("of cas, acquire and release only one is possible");
  std::optional<Fence> fence = fenceIn(query);
  if (fence && (taker || holder)) refuseRequest("a fenced write goes with neither acquire nor release");
  const auto answer = [key](const Outcome& outcome) { return written(key, outcome); };
  if (taker) return acquire(call, {key, call.request.body, *taker});
  if (holder) return proposeFor(api_, call, ReleaseLock{key, call.request.body, *holder}, answer);
  proposeFor(api_, call, SetValue{key, call.request.body, query.number("cas"), std::move(fence)}, answer);
}

void KvHandler::acquire(Call& call, AcquireLock wish) const {
  WriteOptions options = writeOptions(call);
  auto done = answerWrite(call.responder,
                          [key = wish.key](const Outcome& outcome) { return acquired(key, outcome); });
  facade::acquireLocks(api_, std::move(wish), std::move(options), std::move(done));
}

void KvHandler::remove(Call& call) const {
  const Query query(call.request.query, {"cas", "group", "partition", "epoch", "lock", "lock_index"});
  refuseConditions(call.request);
  const std::string& key = checkedKey(call.path[0]);
  proposeFor(api_, call, DeleteValue{key, query.number("cas"), fenceIn(query)},
             [key](const Outcome& outcome) { return written(key, outcome); });
}

void KvHandler::list(Call& call) const {
  const Query query(call.request.query, {"prefix", "limit", "after", "consistency"});
  Page page{query.text("prefix").value_or(""), query.text("after"),
            query.number("limit", kDefaultEntries, 1, kMostEntries)};
  answerFromState(api_, call, query,
                  [page = std::move(page)](const ClusterState& state) { return pageResponse(state, page); });
}

}  // namespace

void addKvRoutes(Router& router, const Backends& backends) { router.mount<KvHandler>(backends.cluster); }

}  // namespace clusterkit::http
