// POST, GET /v1/sessions; GET, DELETE /v1/sessions/{id}; POST /v1/sessions/{id}/renew; GET /v1/locks; POST
// /v1/locks/resume.
#include "api/common/api_answers.hpp"
#include "api/common/caller_permissions.hpp"
#include "api/common/list_size.hpp"
#include "api/common/request_fields.hpp"
#include "api/common/session_permissions.hpp"
#include "api/common/state_reads.hpp"
#include "api/data/routes.hpp"
#include "base/json_body.hpp"
#include "base/json_text.hpp"
#include "base/units.hpp"
#include "base/utf8.hpp"

namespace clusterkit::http {
namespace {

constexpr std::size_t kBodyLimit = 4096, kMaxListedValueBytes = 256;
constexpr Duration kDefaultTtl = std::chrono::seconds(15);

SessionSpec parseSpec(const JsonBody& body) {
  body.allowOnly({"name", "node", "checks", "ttl", "lock_delay", "behavior"});
  SessionSpec spec;
  spec.name = body.text("name").value_or("");
  spec.node = body.text("node").value_or("");
  spec.checks = body.texts("checks");
  spec.ttl = parseTime(body, "ttl").value_or(kDefaultTtl);
  spec.lockDelay = parseTime(body, "lock_delay").value_or(spec.lockDelay);
  const std::string behavior = body.text("behavior").value_or("release");
  for (const auto one : {SessionBehavior::Release, SessionBehavior::Delete}) {
    spec.behavior = one;
    if (behavior == toString(one)) return spec;
  }
  refuseRequest("behavior must be release or delete, it is '" + behavior + "'");
}

// Leaves the object open.
void writeSession(JsonText& json, const std::string& id, const Session& session) {
  const SessionSpec& spec = session.spec;
  json.beginObject().field("id", id).field("name", spec.name).field("node", spec.node);
  json.key("checks").beginArray();
  for (const std::string& check : spec.checks) json.string(check);
  json.endArray().field("ttl", formatDuration(spec.ttl)).field("lock_delay", formatDuration(spec.lockDelay));
  json.field("behavior", toString(spec.behavior)).field("created_index", session.created.value);
}

Response sessionResponse(const ClusterState& state, const std::string& id) {
  const Session* session = state.sessions.find(id);
  if (session == nullptr) {
    Response absent = errorResponse({ErrorCode::notFound, "there is no session " + id});
    absent.position = positionOf(state);
    return absent;
  }
  JsonText json;
  writeSession(json, id, *session);
  json.key("locks").beginArray();
  for (auto held = state.heldLocks.from(id); held && held->key.starts_with(id); ++held) {
    const LockRecord& lock = *state.locks.find(held->value);
    json.beginObject().field("key", lock.key).field("index", lock.index.value).endObject();
  }
  json.endArray().endObject();
  Response response = jsonResponse(json.take());
  response.position = positionOf(state);
  return response;
}

Response pageResponse(const ClusterState& state, const std::string& after, std::uint64_t limit) {
  JsonText json;
  json.beginObject().key("sessions").beginArray();
  std::string last;
  auto session = state.sessions.after(after);
  for (; limit > 0 && session; --limit, ++session) {
    writeSession(json, session->key, session->value);
    json.endObject();
    last = session->key;
  }
  json.endArray().flag("has_more", static_cast<bool>(session));
  if (session) json.field("next_after", last);
  json.endObject();
  Response response = jsonResponse(json.take());
  response.position = positionOf(state);
  return response;
}

// A lock is named SPACE/KEY in `after`.
std::string parseLockName(const std::string& after) {
  if (after.empty()) return {};
  for (const LockSpace space : {LockSpace::Values, LockSpace::Consul})
    if (const std::string word = std::string(toString(space)) + '/'; after.starts_with(word))
      return lockName(space, after.substr(word.size()));
  refuseRequest("after must be the next_after of a response, such as values/jobs/backup");
}

// Writes the size of a locked key's value, and the value if it is a short text, as in an election.
template <class Value>
void writeLockedValue(JsonText& json, const Value* value) {
  if (value == nullptr) return;
  const std::string_view bytes = value->bytes;
  json.field("size", bytes.size());
  if (bytes.size() <= kMaxListedValueBytes && isUtf8(bytes)) json.field("value", bytes);
}

Response locksResponse(const ClusterState& state, std::string_view by, const std::string& after,
                       std::uint64_t limit) {
  const std::vector<AccessRule>& rules = permissionsOf(by, state);
  JsonText json;
  json.beginObject().key("locks").beginArray();
  std::string last;
  auto entry = state.locks.after(after);
  for (; limit > 0 && entry; --limit, ++entry) {
    const LockRecord& lock = entry->value;
    const Session* session = state.sessions.find(lock.session);
    json.beginObject()
        .field("key", lock.key)
        .field("space", toString(lock.space))
        .field("session", lock.session);
    json.field("name", session != nullptr ? session->spec.name : "").field("index", lock.index.value);
    if (permits(rules, {AccessArea::Values, AccessRight::Read, lock.key})) {
      if (lock.space == LockSpace::Values)
        writeLockedValue(json, state.findValue(lock.key));
      else
        writeLockedValue(json, state.consulValues.find(lock.key));
    }
    json.endObject();
    last = std::string(toString(lock.space)) + '/' + lock.key;
  }
  json.endArray().flag("has_more", static_cast<bool>(entry));
  if (entry) json.field("next_after", last);
  Response response = jsonResponse(json.endObject().take());
  response.position = positionOf(state);
  return response;
}

class SessionsHandler {
 public:
  explicit SessionsHandler(const Cluster& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void create(Call& call) const;
  void list(Call& call) const;
  void show(Call& call) const;
  void renew(Call& call) const;
  void end(Call& call) const;
  void listLocks(Call& call) const;
  void resumeLocks(Call& call) const;

  const Cluster& api_;
};

void SessionsHandler::addTo(Router& router) {
  const RequiredAccess reads = RequiredAccess::read(AccessArea::Services);
  router.add({Method::get, "/v1/sessions", reads, 0, [this](Call& call) { list(call); }});
  router.add({Method::post, "/v1/sessions", sessionAccess(SessionUse::Create), kBodyLimit,
              [this](Call& call) { create(call); }});
  router.add({Method::get, "/v1/sessions/{id}", sessionAccess(SessionUse::Show), 0,
              [this](Call& call) { show(call); }});
  router.add({Method::del, "/v1/sessions/{id}", sessionAccess(SessionUse::End), 0,
              [this](Call& call) { end(call); }});
  router.addUrgent({Method::post, "/v1/sessions/{id}/renew", sessionAccess(SessionUse::Renew), 0,
                    [this](Call& call) { renew(call); }});
  router.add({Method::get, "/v1/locks", reads, 0, [this](Call& call) { listLocks(call); }});
  router.add({Method::post, "/v1/locks/resume", RequiredAccess::write(AccessArea::Nodes), 0,
              [this](Call& call) { resumeLocks(call); }});
}

// A retry gets the same response as the first request, even if the session has ended since.
void SessionsHandler::create(Call& call) const {
  authorizeSession(call, *api_.reader.state(), SessionUse::Create);
  const Query query(call.request.query, {});
  const SessionSpec spec = parseSpec(JsonBody(jsonIn(call.request)));
  proposeFor(api_, call, CreateSession{spec}, [this, spec](const Outcome& outcome) {
    JsonText json;
    writeSession(json, sessionId(api_.reader.state()->facts->seed, outcome.index), {spec, outcome.index});
    return jsonResponse(json.key("locks").beginArray().endArray().endObject().take());
  });
}

void SessionsHandler::list(Call& call) const {
  const Query query(call.request.query, {"after", "limit", "consistency"});
  const std::uint64_t limit = query.number("limit", kDefaultEntries, 1, kMostEntries);
  listFromState(
      api_, call, query,
      [limit](const ClusterState& state) { return limit > kMaxInlineEntries && isLargeMap(state.sessions); },
      [after = query.text("after").value_or(""), limit](const ClusterState& state) {
        return pageResponse(state, after, limit);
      });
}

void SessionsHandler::show(Call& call) const {
  authorizeSession(call, *api_.reader.state(), SessionUse::Show, call.path[0]);
  const Query query(call.request.query, {"consistency"});
  answerFromState(api_, call, query,
                  [id = call.path[0], by = std::string(call.by)](const ClusterState& state) {
                    requireVisibleSession(by, state, id);
                    return sessionResponse(state, id);
                  });
}

void SessionsHandler::renew(Call& call) const {
  authorizeSession(call, *api_.reader.state(), SessionUse::Renew, call.path[0]);
  const Query query(call.request.query, {});
  const auto respond = [this, id = call.path[0], by = std::string(call.by)](LogIndex changedAt) {
    const auto state = api_.reader.state();
    requireRenewalApplied(*state, changedAt);
    requireVisibleSession(by, *state, id);
    return sessionResponse(*state, id);
  };
  facade::renewSession(api_, call.path[0], clusterDeadline(), answerTo<LogIndex>(call.responder, respond));
}

void SessionsHandler::listLocks(Call& call) const {
  const Query query(call.request.query, {"after", "limit", "consistency"});
  const std::uint64_t limit = query.number("limit", kDefaultEntries, 1, kMostEntries);
  listFromState(
      api_, call, query,
      [limit](const ClusterState& state) { return limit > kMaxInlineEntries && isLargeMap(state.locks); },
      [by = std::string(call.by), after = parseLockName(query.text("after").value_or("")),
       limit](const ClusterState& state) { return locksResponse(state, by, after, limit); });
}

void SessionsHandler::resumeLocks(Call& call) const {
  const Query query(call.request.query, {});
  proposeFor(api_, call, ResumeLocks{}, respondWithIndex);
}

void SessionsHandler::end(Call& call) const {
  authorizeSession(call, *api_.reader.state(), SessionUse::End, call.path[0]);
  const Query query(call.request.query, {});
  proposeFor(api_, call, EndSession{call.path[0], SessionEnd::Deleted},
             [id = call.path[0]](const Outcome& outcome) {
               JsonText json;
               json.beginObject().field("id", id).field("index", outcome.index.value).endObject();
               return jsonResponse(json.take());
             });
}

}  // namespace

void addSessionsRoutes(Router& router, const Backends& backends) {
  router.mount<SessionsHandler>(backends.cluster);
}

}  // namespace clusterkit::http
