#include "consul/session_handler.hpp"

#include <algorithm>

#include "api/common/list_size.hpp"
#include "api/common/session_permissions.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cluster/model/services.hpp"
#include "consul/reads.hpp"
#include "consul/wire/checks.hpp"
#include "consul/wire/errors.hpp"
#include "consul/wire/node_names.hpp"
#include "consul/wire/request_fields.hpp"
#include "consul/writes.hpp"

namespace clusterkit::consul {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kSessionBytes = 16 * 1024;
constexpr Duration kLockDelay = 15s, kMaxConsulLockDelay = 60s, kMinTtl = 10s, kMaxTtl = 24h;
constexpr Duration kFirstNanoseconds{1000};  // a lower number means seconds

// The session lives for twice its TTL, because clients request half of what they need.
void readTtl(const RequestFields& fields, SessionSpec& spec) {
  const std::string text = fields.text("TTL");
  if (text.empty()) return;
  const auto ttl = parseGoDuration(text);
  if (ttl == Duration::zero()) return;
  if (!ttl || *ttl < kMinTtl || *ttl > kMaxTtl)
    fail("Invalid Session TTL '" + text + "', must be between [10s=24h0m0s]");
  spec.ttl = 2 * *ttl;
  spec.consulTtl = text;
}

Duration parseLockDelay(const RequestFields& fields) {
  const bool isText = fields.isText("LockDelay");
  if (isText ? fields.text("LockDelay").empty() : !fields.has("LockDelay")) return kLockDelay;
  const Duration delay = fields.time("LockDelay");
  const bool inSeconds = !isText && delay < kFirstNanoseconds;
  return std::min(inSeconds ? std::chrono::seconds(delay.count()) : delay, kMaxConsulLockDelay);
}

// Service checks are added to the node's health check, unless the request lists the node's checks.
std::vector<std::string> parseChecks(const RequestFields& fields) {
  std::vector<std::string> checks;
  if (!fields.has("Checks") && !fields.has("NodeChecks")) checks.emplace_back(kNodeCheck);
  for (const char* field : {"Checks", "NodeChecks"})
    for (const std::string& check : fields.texts(field)) checks.push_back(ownCheckId(check));
  for (const RequestFields& check : fields.objects("ServiceChecks")) {
    check.refuseMeaningful("ID");
    checks.push_back(check.text("ID"));
  }
  return checks;
}

SessionSpec parseSpec(const RequestFields& fields, const ClusterState& state, const NodeId& self) {
  fields.refuseMeaningful("Name Node Checks NodeChecks ServiceChecks LockDelay TTL Behavior");
  SessionSpec spec;
  spec.name = fields.text("Name");
  spec.node = fields.isSet("Node") ? spellingOfNode(state, fields.text("Node")) : self;
  spec.checks = parseChecks(fields);
  spec.lockDelay = parseLockDelay(fields);
  readTtl(fields, spec);
  const std::string behavior = fields.text("Behavior");
  if (behavior == "delete") spec.behavior = SessionBehavior::Delete;
  if (!behavior.empty() && behavior != "delete" && behavior != "release")
    fail("Invalid Behavior setting '" + behavior + "'");
  return spec;
}

// Throws with Consul's message if the node or a check prevents the session.
void requireHealthy(const ClusterState& state, const SessionSpec& spec) {
  const NodeRecord* node = state.findNode(spec.node);
  if (node == nullptr) fail("Missing node registration: " + spec.node + " is no member of the cluster");
  for (const std::string& id : spec.checks) {
    const ServiceCheck* check = findCheck(state, spec.node, id);
    if (check == nullptr && id != kNodeCheck) fail("Missing check '" + id + "' registration");
    if (check != nullptr ? check->status == CheckStatus::Critical : !isLive(node->status))
      fail("Check '" + std::string(consulCheckId(id)) + "' is in critical state");
  }
}

void writeSession(JsonText& json, const ClusterState& state, const std::string& id, const Session& session) {
  const SessionSpec& spec = session.spec;
  json.beginObject().field("ID", id).field("Name", spec.name).field("Node", spec.node);
  json.key("LockDelay").integer(spec.lockDelay.count()).field("Behavior", toString(spec.behavior));
  // A session that was created through ClusterKit's own API shows its real TTL.
  const bool expires = spec.ttl > Duration{};
  json.field("TTL", !spec.consulTtl.empty() ? spec.consulTtl : expires ? formatDuration(spec.ttl) : "");
  std::vector<std::string> ofServices;
  json.key("NodeChecks").beginArray();
  for (const std::string& check : spec.checks) {
    const std::string* owner = state.serviceIndex.byCheck.find(keyOnNode(spec.node, check));
    if (owner != nullptr && !owner->empty())
      ofServices.push_back(check);
    else
      json.string(consulCheckId(check));
  }
  json.endArray().key("ServiceChecks");
  if (ofServices.empty()) {
    json.null();
  } else {
    json.beginArray();
    for (const std::string& check : ofServices) json.beginObject().field("ID", check).endObject();
    json.endArray();
  }
  json.field("CreateIndex", session.created.value).field("ModifyIndex", session.created.value).endObject();
}

http::Response oneSession(const ClusterState& state, const std::string& id) {
  JsonText json;
  json.beginArray();
  if (const Session* session = state.sessions.find(id)) writeSession(json, state, id, *session);
  return http::jsonResponse(json.endArray().take());
}

// An empty `node` lists the sessions of all nodes.
http::Response listSessions(const ClusterState& state, const std::string& node) {
  JsonText json;
  json.beginArray();
  for (const auto& entry : state.sessions)
    if (node.empty() || equalsIgnoreCase(entry.value.spec.node, node))
      writeSession(json, state, entry.key, entry.value);
  return http::jsonResponse(json.endArray().take());
}

LogIndex indexOfSessions(const ClusterState& state) { return state.sessionsChangedAt; }

void respondWithSession(const facade::Cluster& api, http::Call& call) {
  http::authorizeSession(call, *api.reader.state(), http::SessionUse::Show, call.path[0]);
  const auto respond = [id = call.path[0], by = std::string(call.by)](const ClusterState& state) {
    http::requireVisibleSession(by, state, id);
    return oneSession(state, id);
  };
  respondToRead(api, call, Parameters(call.request.query),
                {interestIn({http::Topic::SessionList}), indexOfSessions, respond});
}

void respondWithSessions(const facade::Cluster& api, http::Call& call) {
  const std::string node = call.path.empty() ? "" : call.path.front();
  respondToRead(api, call, Parameters(call.request.query),
                {interestIn({http::Topic::SessionList}), indexOfSessions,
                 [node](const ClusterState& state) { return listSessions(state, node); },
                 [](const ClusterState& state) { return http::isLargeMap(state.sessions); }});
}

}  // namespace

void SessionHandler::addTo(http::Router& router) {
  using http::Method;
  using http::SessionUse;
  const http::RequiredAccess reads = http::RequiredAccess::read(AccessArea::Services);
  const auto list = [this](http::Call& call) { respondWithSessions(api_, call); };
  router.add({Method::put, "/v1/session/create", sessionAccess(SessionUse::Create), kSessionBytes,
              [this](http::Call& call) { create(call); }});
  router.addUrgent({Method::put, "/v1/session/renew/{id}", sessionAccess(SessionUse::Renew), kSessionBytes,
                    [this](http::Call& call) { renew(call); }});
  router.add({Method::put, "/v1/session/destroy/{id}", sessionAccess(SessionUse::End), kSessionBytes,
              [this](http::Call& call) { destroy(call); }});
  router.add({Method::get, "/v1/session/info/{id}", sessionAccess(SessionUse::Show), 0,
              [this](http::Call& call) { respondWithSession(api_, call); }});
  router.add({Method::get, "/v1/session/node/{node}", reads, 0, list});
  router.add({Method::get, "/v1/session/list", reads, 0, list});
}

void SessionHandler::create(http::Call& call) const {
  http::authorizeSession(call, *api_.reader.state(), http::SessionUse::Create);
  const SessionSpec spec =
      parseSpec(RequestFields(call.request.body), *api_.reader.state(), api_.local.node().id);
  propose(api_, call, CreateSession{spec}, [this, spec](const Outcome& outcome) {
    if (outcome.code == OutcomeCode::NotFound || outcome.code == OutcomeCode::CheckFails)
      requireHealthy(*api_.reader.state(), spec);
    requireApplied(outcome);
    JsonText json;
    json.beginObject().field("ID", sessionId(api_.reader.state()->facts->seed, outcome.index)).endObject();
    return http::jsonResponse(json.take());
  });
}

void SessionHandler::renew(http::Call& call) const {
  const std::string id = call.path[0];
  http::authorizeSession(call, *api_.reader.state(), http::SessionUse::Renew, id);
  auto respond = http::answerTo<LogIndex>(call.responder, [this, id](LogIndex changedAt) {
    const auto state = api_.reader.state();
    // The response names no locks, so any state that has the session is recent enough.
    if (state->sessions.find(id) == nullptr) http::requireRenewalApplied(*state, changedAt);
    return oneSession(*state, id);
  });
  facade::renewSession(api_, id, responseDeadline(), whenNotFound(std::move(respond), [id] {
                         return "Session id '" + id + "' not found";
                       }));
}

void SessionHandler::destroy(http::Call& call) const {
  http::authorizeSession(call, *api_.reader.state(), http::SessionUse::End, call.path[0]);
  propose(api_, call, EndSession{call.path[0], SessionEnd::Deleted}, [](const Outcome& outcome) {
    return outcome.code == OutcomeCode::NotFound ? sayTrue() : trueOrFalse(outcome);
  });
}

}  // namespace clusterkit::consul
