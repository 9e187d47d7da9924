#include "consul/session_handler.hpp"

#include <algorithm>

#include "base/json_body.hpp"
#include "base/units.hpp"
#include "cluster/model/services.hpp"
#include "consul/reads.hpp"
#include "consul/wire/checks.hpp"
#include "consul/wire/errors.hpp"
#include "consul/wire/go_duration.hpp"
#include "consul/writes.hpp"

namespace clusterkit::consul {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kSessionBytes = 16 * 1024;
constexpr Duration kLockDelay = 15s, kLongestLockDelay = 60s, kShortestTtl = 10s, kLongestTtl = 24h;
constexpr std::uint64_t kFirstNanoseconds = 1000;  // a lower number is one of seconds

// The session lives twice as long, for clients halve what they need.
void readTtl(const JsonBody& body, SessionSpec& spec) {
  const std::string text = body.text("TTL").value_or("");
  if (text.empty()) return;
  const auto ttl = parseGoDuration(text);
  if (ttl == Duration::zero()) return;
  if (!ttl || *ttl < kShortestTtl || *ttl > kLongestTtl)
    fail("Invalid Session TTL '" + text + "', must be between [10s=24h0m0s]");
  spec.ttl = 2 * *ttl;
  spec.consulTtl = text;
}

Duration lockDelayIn(const JsonBody& body) {
  if (!body.has("LockDelay")) return kLockDelay;
  if (!body.isText("LockDelay")) {
    const std::uint64_t number = body.number("LockDelay").value_or(0);
    const auto delay = number < kFirstNanoseconds
                           ? Duration(std::chrono::seconds(number))
                           : Duration(std::min<std::uint64_t>(number, kLongestLockDelay.count()));
    return std::min(delay, kLongestLockDelay);
  }
  const std::string text = *body.text("LockDelay");
  const auto delay = text.empty() ? std::optional(kLockDelay) : parseGoDuration(text);
  if (!delay) http::refuseRequest("Request decode failed: LockDelay is no time: '" + text + "'");
  return std::min(*delay, kLongestLockDelay);
}

std::vector<std::string> checksIn(const JsonBody& body) {
  if (!body.has("Checks") && !body.has("NodeChecks") && !body.has("ServiceChecks"))
    return {std::string(kNodeCheck)};
  std::vector<std::string> checks;
  for (const char* field : {"Checks", "NodeChecks"})
    for (const std::string& check : body.texts(field)) checks.push_back(ownCheckId(check));
  for (const JsonBody& check : body.objects("ServiceChecks")) checks.push_back(check.requiredText("ID"));
  return checks;
}

SessionSpec specIn(const JsonBody& body, const NodeId& self) {
  SessionSpec spec;
  spec.name = body.text("Name").value_or("");
  spec.node = body.text("Node").value_or("");
  if (spec.node.empty()) spec.node = self;
  spec.checks = checksIn(body);
  spec.lockDelay = lockDelayIn(body);
  readTtl(body, spec);
  const std::string behavior = body.text("Behavior").value_or("");
  if (behavior == "delete") spec.behavior = SessionBehavior::Delete;
  if (!behavior.empty() && behavior != "delete" && behavior != "release")
    fail("Invalid Behavior setting '" + behavior + "'");
  return spec;
}

void writeSession(JsonText& json, const ClusterState& state, const std::string& id, const Session& session) {
  const SessionSpec& spec = session.spec;
  json.beginObject().field("ID", id).field("Name", spec.name).field("Node", spec.node);
  json.key("LockDelay").integer(spec.lockDelay.count()).field("Behavior", toString(spec.behavior));
  // Sessions of our own API live as long as they say.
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

// `node` empty: of all nodes.
http::Response listSessions(const ClusterState& state, const std::string& node) {
  JsonText json;
  json.beginArray();
  for (const auto& entry : state.sessions)
    if (node.empty() || entry.value.spec.node == node) writeSession(json, state, entry.key, entry.value);
  return http::jsonResponse(json.endArray().take());
}

http::Endpoint reading(const facade::Cluster& api,
                       http::Response (*answer)(const ClusterState&, const std::string&)) {
  return [&api, answer](http::Call& call) {
    const std::string name = call.path.empty() ? "" : call.path.front();
    answerRead(api, call, Parameters(call.request.query),
               {[](const ClusterState& state) { return state.sessionsChangedAt; },
                [answer, name](const ClusterState& state) { return answer(state, name); }});
  };
}

}  // namespace

void SessionHandler::addTo(http::Router& router) {
  using http::Method;
  const http::RequiredAccess reads = http::RequiredAccess::read(AccessArea::Services),
                             writes = http::RequiredAccess::write(AccessArea::Services);
  router.add(
      {Method::put, "/v1/session/create", writes, kSessionBytes, [this](http::Call& call) { create(call); }});
  router.add({Method::put, "/v1/session/renew/{id}", writes, kSessionBytes,
              [this](http::Call& call) { renew(call); }});
  router.add({Method::put, "/v1/session/destroy/{id}", writes, kSessionBytes,
              [this](http::Call& call) { destroy(call); }});
  router.add({Method::get, "/v1/session/info/{id}", reads, 0, reading(api_, oneSession)});
  router.add({Method::get, "/v1/session/node/{node}", reads, 0, reading(api_, listSessions)});
  router.add({Method::get, "/v1/session/list", reads, 0, reading(api_, listSessions)});
}

void SessionHandler::create(http::Call& call) const {
  const JsonBody body(call.request.body, JsonBody::Names::AnyCase);
  propose(api_, call, CreateSession{specIn(body, api_.local.node().id)}, [this](const Outcome& outcome) {
    requireApplied(outcome);
    JsonText json;
    json.beginObject().field("ID", sessionId(api_.reader.state()->facts->seed, outcome.index)).endObject();
    return http::jsonResponse(json.take());
  });
}

void SessionHandler::renew(http::Call& call) const {
  facade::renewSession(api_, call.path[0], answerDeadline(),
                       http::answerTo<LogIndex>(call.responder, [this, id = call.path[0]](LogIndex) {
                         return oneSession(*api_.reader.state(), id);
                       }));
}

void SessionHandler::destroy(http::Call& call) const {
  propose(api_, call, EndSession{call.path[0], SessionEnd::Deleted}, [](const Outcome& outcome) {
    return outcome.code == OutcomeCode::NotFound ? sayTrue() : trueOrFalse(outcome);
  });
}

}  // namespace clusterkit::consul
