// /v1/access and /v1/tokens: authentication and permissions. A token's secret appears only in the response
// that creates the token.
#include <stdexcept>

#include "api/admin/expiries.hpp"
#include "api/admin/routes.hpp"
#include "api/common/access_gate.hpp"
#include "api/common/api_answers.hpp"
#include "api/common/stream_authorization.hpp"
#include "base/json_body.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cluster/codec/event_json.hpp"
#include "cluster/codec/token_text.hpp"
#include "http/common/query.hpp"
#include "os/random.hpp"

namespace clusterkit::http {
namespace {

constexpr std::size_t kMaxTokenBody = 128 * 1024;

WallTime wallNow() { return std::chrono::system_clock::now(); }

void writeTime(JsonText& json, const char* name, WallTime time) {
  json.key(name);
  if (time == WallTime{} || time == WallTime::max())
    json.null();
  else
    json.string(rfc3339(time));
}

void writeRules(JsonText& json, const std::vector<AccessRule>& rules) {
  json.key("rules").beginArray();
  for (const AccessRule& rule : rules) json.string(textOf(rule));
  json.endArray();
}

// Leaves the object open.
void beginToken(JsonText& json, std::string_view name, const AccessToken& token) {
  json.beginObject().field("name", name);
  writeRules(json, token.rules);
  writeTime(json, "created_at", token.createdAt);
  json.field("created_by", token.createdBy);
  writeTime(json, "expires_at", token.expiresAt);
  json.flag("expired", token.expired(wallNow()));
  if (!token.formerSecrets.empty() && token.formerSecrets.front().expiresAt > wallNow())
    writeTime(json, "overlap_ends_at", token.formerSecrets.front().expiresAt);
}

std::string warningAbout(const ClusterState& state, std::optional<WallTime> administered) {
  if (state.accessProtected)
    return "without a token, only the members' machines have full access, and others can use discovery; "
           "'clusterkit access open' or 'clusterkit access close' ends that";
  if (!administered && state.accessClosed)
    return "no token has the permission admin=write any more; create one with a node's operator.token";
  if (!administered)
    return "authentication is disabled; to enable it, create a token with the permission admin=write and "
           "run 'clusterkit access close'";
  if (*administered - wallNow() < kTokenWarning)
    return "the last token with the permission admin=write expires at " + rfc3339Seconds(*administered) +
           "; create another one";
  return state.accessClosed ? "" : "every client has full access until authentication is enabled";
}

Response accessResponse(const ClusterState& state) {
  const auto until = administeredUntil(state.tokens, wallNow());
  JsonText json;
  json.beginObject().field("state", toString(accessModeOf(state))).flag("closed", state.accessClosed);
  json.field("tokens", state.tokens.size()).flag("administered", until.has_value());
  writeTime(json, "administered_until", until.value_or(WallTime{}));
  if (const std::string warning = warningAbout(state, until); !warning.empty())
    json.field("warning", warning);
  json.endObject();
  Response response = jsonResponse(json.take());
  response.position = positionOf(state);
  return response;
}

const AccessToken& tokenNamed(const ClusterState& state, const std::string& name) {
  const AccessToken* token = state.tokens.find(name);
  if (token == nullptr) throw RequestError(ErrorCode::notFound, "there is no token " + inQuotes(name));
  return *token;
}

// Returns 0 if the field is absent.
Duration parseDurationField(const JsonBody& body, const std::string& field) {
  const auto text = body.text(field);
  if (!text) return {};
  const Duration duration = parseDuration(*text).value_or(Duration::zero());
  if (duration <= Duration::zero())
    refuseRequest(field + " " + inQuotes(*text) + " is not a duration; use a value such as 90d or 12h");
  return duration;
}

CreateToken parseCommand(const JsonBody& body, const std::string& name) {
  body.allowOnly({"rules", "expires_in", "overlap"});
  CreateToken command{.token = name};
  try {
    for (const std::string& rule : body.texts("rules")) command.rules.push_back(parseRule(rule));
  } catch (const std::invalid_argument& fault) {
    refuseRequest(fault.what());
  }
  if (command.rules.empty())
    refuseRequest(
        "specify the token's permissions, such as {\"rules\":[\"nodes=read\",\"values:app/=write\"]}");
  command.lifetime = parseDurationField(body, "expires_in");
  command.overlap = parseDurationField(body, "overlap");
  return command;
}

class AccessHandler {
 public:
  AccessHandler(const Cluster& api, const AccessGate& gate) : api_(api), gate_(gate) {}
  void addTo(Router& router);

 private:
  void show(Call& call) const;
  void showSelf(Call& call) const;
  void set(Call& call, bool closed) const;
  void listTokens(Call& call) const;
  void showToken(Call& call) const;
  void createToken(Call& call) const;
  void revokeToken(Call& call) const;

  const Cluster& api_;
  const AccessGate& gate_;
};

void AccessHandler::addTo(Router& router) {
  const RequiredAccess reads = RequiredAccess::read(AccessArea::Admin),
                       writes = RequiredAccess::write(AccessArea::Admin);
  router.add({Method::get, "/v1/access", reads, 0, [this](Call& call) { show(call); }});
  router.add(
      {Method::get, "/v1/access/self", RequiredAccess::token(), 0, [this](Call& call) { showSelf(call); }});
  router.add({Method::post, "/v1/access/close", writes, 0, [this](Call& call) { set(call, true); }});
  router.add({Method::post, "/v1/access/open", writes, 0, [this](Call& call) { set(call, false); }});
  router.add({Method::get, "/v1/tokens", reads, 0, [this](Call& call) { listTokens(call); }});
  router.add({Method::get, "/v1/tokens/{name}", reads, 0, [this](Call& call) { showToken(call); }});
  router.add(
      {Method::put, "/v1/tokens/{name}", writes, kMaxTokenBody, [this](Call& call) { createToken(call); }});
  router.add({Method::del, "/v1/tokens/{name}", writes, 0, [this](Call& call) { revokeToken(call); }});
}

void AccessHandler::show(Call& call) const {
  const Query none(call.request.query, {});
  const auto state = api_.reader.state();
  requireCluster(*state);
  call.responder.respond(accessResponse(*state));
}

void AccessHandler::showSelf(Call& call) const {
  const Query none(call.request.query, {});
  const auto state = api_.reader.state();
  const AccessToken* token = tokenOf(call.by, *state);
  JsonText json;
  json.beginObject().field("by", call.by);
  if (gate_.isStranger(call.request))
    writeRules(json.flag("protected", true), {{AccessArea::Nodes}, {AccessArea::Services}});
  else
    writeRules(json, token != nullptr ? token->rules : everyRule());
  writeTime(json, "expires_at", token != nullptr ? token->expiresAt : WallTime{});
  json.endObject();
  call.responder.respond(jsonResponse(json.take()));
}

void AccessHandler::set(Call& call, bool closed) const {
  const Query none(call.request.query, {});
  proposeFor(api_, call, SetAccess{closed},
             [this](const Outcome&) { return accessResponse(*api_.reader.state()); });
}

void AccessHandler::listTokens(Call& call) const {
  const Query none(call.request.query, {});
  const auto state = api_.reader.state();
  requireCluster(*state);
  JsonText json;
  json.beginObject().key("tokens").beginArray();
  for (const auto& entry : state->tokens) {
    beginToken(json, entry.key, entry.value);
    json.endObject();
  }
  json.endArray().endObject();
  call.responder.respond(jsonResponse(json.take()));
}

void AccessHandler::showToken(Call& call) const {
  const Query none(call.request.query, {});
  const auto state = api_.reader.state();
  requireCluster(*state);
  JsonText json;
  beginToken(json, call.path[0], tokenNamed(*state, call.path[0]));
  call.responder.respond(jsonResponse(json.endObject().take()));
}

void AccessHandler::createToken(Call& call) const {
  const Query query(call.request.query, {"replace"});
  const std::string& name = call.path[0];
  CreateToken command = parseCommand(JsonBody(jsonIn(call.request)), name);
  command.replace = query.flag("replace");
  if (command.overlap > Duration::zero() && !command.replace)
    refuseRequest("an overlap needs --replace, or ?replace=true");
  std::string text;
  if (!name.starts_with(kCertificateToken)) {
    text = tokenText(name, randomBytes(kSecretBytes));
    command.secretHash = secretHash(parseToken(text)->secret);
  }
  proposeFor(api_, call, std::move(command), [this, name, text](const Outcome&) {
    const auto state = api_.reader.state();
    JsonText json;
    beginToken(json, name, tokenNamed(*state, name));
    if (!text.empty()) json.field("token", text);
    return jsonResponse(json.endObject().take());
  });
}

void AccessHandler::revokeToken(Call& call) const {
  const Query none(call.request.query, {});
  const std::string& name = call.path[0];
  proposeFor(api_, call, RevokeToken{name}, [name](const Outcome& outcome) {
    JsonText json;
    json.beginObject().field("name", name).field("index", outcome.index.value).endObject();
    return jsonResponse(json.take());
  });
}

}  // namespace

void addAccessRoutes(Router& router, const Backends& backends, const AccessGate& gate) {
  router.mount<AccessHandler>(backends.cluster, gate);
}

}  // namespace clusterkit::http
