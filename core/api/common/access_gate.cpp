#include "api/common/access_gate.hpp"

#include "api/access/discovery_routes.hpp"
#include "api/common/api_answers.hpp"
#include "base/text.hpp"
#include "cluster/codec/event_json.hpp"
#include "cluster/codec/token_text.hpp"
#include "http/common/client_headers.hpp"

namespace clusterkit::http {
namespace {

constexpr std::string_view kAuthorization = "Authorization", kBearer = "Bearer ";
constexpr Duration kAccessBarrierTimeout = std::chrono::seconds(2);

// Returns the Authorization header, or null if it has no bearer token. Other schemes are meant for a proxy.
const std::string* credentialsIn(const Request& head) {
  const std::string* value = head.headers.find(kAuthorization);
  if (value == nullptr || !equalsIgnoreCase(std::string_view(*value).substr(0, kBearer.size()), kBearer))
    return nullptr;
  if (head.headers.count(kAuthorization) > 1) refuseRequest("Authorization must be given once");
  return value;
}

std::string_view textIn(const std::string& credentials) {
  return trimmed(std::string_view(credentials).substr(kBearer.size()));
}

[[noreturn]] void refuse(ErrorCode code, std::string message) {
  throw RequestError(code, std::move(message), Applied::no);
}

void requireFresh(Freshness freshness) {
  if (freshness == Freshness::Unknown) throw UnconfirmedRefusal();
}

[[noreturn]] void refuseBeforeState() {
  refuse(ErrorCode::notReady, "this node has just started and has not loaded the permissions yet");
}

// Tells whether the request is one that a node sends before it is a member.
bool isPartOfJoin(const Route& route, const Request& head) {
  return route.need.isOnlyForNodes() ||
         (route.pattern == "/v1/status" && head.headers.find(kAskerHeader) != nullptr);
}

// Prometheus and joining nodes may use any name. A web page cannot pose as a node, because it cannot keep its
// browser from sending these headers.
bool takesAnyHost(const Route& route, const Request& head) {
  const bool mayBeBrowser =
      head.headers.find("Origin") != nullptr || head.headers.find("Accept-Encoding") != nullptr;
  return route.pattern == "/metrics" || (isPartOfJoin(route, head) && !mayBeBrowser);
}

// Tells whether permissions depend on a certificate's name. If they do not, all certificates have the same
// permissions, so a certificate without a name bypasses nothing.
bool namesMatter(const ClusterState& state) {
  const auto first = state.tokens.from(kCertificateToken);
  return state.accessClosed || (first && first->key.starts_with(kCertificateToken));
}

}  // namespace

struct AccessGate::Caller {
  std::string name;  // such as "token 'deploy'"; empty for an unauthenticated client
  // Points into the state. It is null if the caller has no permissions of its own.
  const std::vector<AccessRule>* rules = nullptr;
};

std::string secretHashIn(const Request& head) {
  const std::string* credentials = credentialsIn(head);
  if (credentials == nullptr) return {};
  return secretHash(parseToken(textIn(*credentials)).value_or(TokenText{}).secret);
}

void catchUpForAccess(const Cluster& cluster, Responder& responder) {
  const auto kept = std::make_shared<Responder>(std::move(responder));
  const MonotonicTime deadline = std::chrono::steady_clock::now() + kAccessBarrierTimeout;
  cluster.proposer.readBarrier(deadline, [kept](const Answer<LogIndex>& barrier) {
    if (barrier) return kept->resume({});
    kept->fail({ErrorCode::unavailable,
                "this node would refuse this request, but cannot confirm that its permissions are current: " +
                    errorOf(barrier.failure()).message,
                Applied::no});
  });
}

void AccessGate::check(const Route& route, const Request& head, Freshness freshness) const {
  if (route.need.isNothing()) return;
  if (isBetweenNodes(route, head)) {
    if (control_->settings.read()->hasSecret) return;
    const auto state = cluster_.state();
    checkHost(route, head, *state);
    if (!isPartOfJoin(route, head)) checkProtection(route, head, *state, freshness);
    return;
  }
  checkRule(route, head, freshness);
  if (route.need.changes()) control_->limits.countWrite(head.remoteAddress);
}

void AccessGate::checkRule(const Route& route, const Request& head, Freshness freshness) const {
  const auto state = cluster_.state();
  const Caller caller = identify(head, *state, freshness);
  if (caller.rules == nullptr && state->accessClosed) {
    if (!caller.name.empty()) requireFresh(freshness);
    refuse(ErrorCode::unauthorized,
           caller.name.empty()
               ? "authentication is required; send a token as 'Authorization: Bearer TOKEN'"
               : "authentication is required, and no permissions are defined for " + caller.name);
  }
  if (route.need.isOnlyForNodes()) refuse(ErrorCode::forbidden, "only another node may send this request");
  if (caller.rules == nullptr) {
    checkHost(route, head, *state);
    return checkProtection(route, head, *state, freshness);
  }
  const auto rule = route.need.ruleFor(head, Router::parameters(route, head.path));
  if (!rule || permits(*caller.rules, *rule)) return;
  // A token's permissions change only together with its secret.
  if (credentialsIn(head) == nullptr) requireFresh(freshness);
  refuse(ErrorCode::forbidden, caller.name + " lacks the permission " + textOf(*rule));
}

AccessMode AccessGate::modeOf(const ClusterState& state) const {
  return state.exists() ? accessModeOf(state) : control_->initialMode;
}

Machine AccessGate::machineOf(const Request& head) const {
  if (head.headers.find(kRemoteCheckHeader) != nullptr) return Machine::Stranger;
  return isFromOwnMachine(head) ? Machine::Member : control_->machineOf(head.remoteAddress);
}

void AccessGate::checkHost(const Route& route, const Request& head, const ClusterState& state) const {
  if (head.tls) return;
  const auto settings = control_->settings.read();
  const std::string_view name = settings->hosts.unknownIn(head);
  if (name.empty() || takesAnyHost(route, head)) return;
  if (state.checksHost || settings->listsHosts)
    refuse(ErrorCode::forbidden,
           "the host name " + inQuotes(name) +
               " is not in http.allowed_hosts; add it there, or use an address or a token");
  if (!state.exists() && control_->initialMode != AccessMode::Open) refuseBeforeState();
  control_->unknownHosts.note(name);
}

void AccessGate::checkProtection(const Route& route, const Request& head, const ClusterState& state,
                                 Freshness freshness) const {
  if (modeOf(state) != AccessMode::Protected) return;
  const Machine machine = machineOf(head);
  if (machine == Machine::Member || isDiscovery(route.method, route.pattern)) return;
  if (!state.exists()) refuseBeforeState();
  requireFresh(freshness);  // The cluster may have been opened, or the client's machine may have joined.
  if (machine == Machine::Unknown)
    refuse(ErrorCode::notReady, "this node is looking up the address of a member; try again");
  refuse(ErrorCode::unauthorized,
         "this cluster is protected, and " + head.remoteAddress +
             " is not a member's machine: send a token, which 'clusterkit token new' creates on a member's "
             "machine, or run 'clusterkit access open' there to give every machine full access");
}

bool AccessGate::isStranger(const Request& head) const {
  const auto state = cluster_.state();
  return modeOf(*state) == AccessMode::Protected && machineOf(head) != Machine::Member &&
         identify(head, *state, Freshness::Current).rules == nullptr;
}

void AccessGate::checkJoin(const Request& head) const {
  const auto state = cluster_.state();
  const auto settings = control_->settings.read();
  const bool hasCertificate = head.certificateEnds != std::chrono::sys_seconds::max();
  if (modeOf(*state) != AccessMode::Closed || settings->hasSecret ||
      (settings->requiresCertificates && hasCertificate))
    return;
  const Caller caller = identify(head, *state, Freshness::Current);
  if (caller.rules == nullptr)
    refuse(ErrorCode::unauthorized,
           "join refused: authentication is enabled, so set cluster.secret_file on all nodes, or give this "
           "node a token with the permission admin=write in cluster.join_token_file");
  if (!permits(*caller.rules, {AccessArea::Admin, AccessRight::Write}))
    refuse(ErrorCode::forbidden, "join refused: " + caller.name + " lacks the permission admin=write");
}

// Without a state the node knows no token.
AccessGate::Caller AccessGate::everybody(const ClusterState& state) const {
  if (!state.exists() && control_->initialMode == AccessMode::Closed) refuseBeforeState();
  return {};
}

AccessGate::Caller AccessGate::identify(const Request& head, const ClusterState& state,
                                        Freshness freshness) const {
  if (const std::string* credentials = credentialsIn(head))
    return ownerOf(textIn(*credentials), head, state, freshness);
  if (!head.certificateFault.empty() && namesMatter(state))
    refuse(ErrorCode::unauthorized, "this certificate " + head.certificateFault + ", or a token beside it");
  if (head.certificateEnds <= std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()))
    refuse(ErrorCode::unauthorized,
           "certificate " + inQuotes(head.certificate) + " has expired since this connection began");
  if (head.certificate.empty() || !state.exists()) return everybody(state);
  Caller caller{"certificate " + inQuotes(head.certificate)};
  const std::string name = std::string(kCertificateToken) + head.certificate;
  const AccessToken* rights = state.tokens.find(name);
  if (rights == nullptr) return caller;
  const WallTime now = std::chrono::system_clock::now();
  if (rights->expiresAt != WallTime{}) control_->tokenUses.note(state.tokens, name, {}, now);
  if (rights->expired(now, state.lastStamp)) {
    requireFresh(freshness);
    refuse(ErrorCode::unauthorized,
           "the permissions of " + caller.name + " expired at " + rfc3339Seconds(rights->expiresAt));
  }
  caller.rules = &rights->rules;
  return caller;
}

AccessGate::Caller AccessGate::ownerOf(std::string_view credentials, const Request& head,
                                       const ClusterState& state, Freshness freshness) const {
  const TokenText shown = parseToken(credentials).value_or(TokenText{});
  const bool operates = !control_->operatorHash.empty() && shown.name == control_->operatorName;
  const AccessToken* token = operates ? nullptr : state.tokens.find(shown.name);
  if (!operates && !state.exists()) return everybody(state);
  const std::string_view known = operates || token != nullptr ? shown.name : std::string_view();
  ClientLimits& limits = control_->limits;
  const std::string hash = secretHash(shown.secret);
  limits.checkLogin(head.remoteAddress, known, hash);
  const auto fail = [&](std::string message) {
    limits.loginFailed(head.remoteAddress, known, hash);
    refuse(ErrorCode::unauthorized, std::move(message));
  };
  if (operates && isSameHash(hash, control_->operatorHash)) return {"the operator", &everyRule()};
  if (shown.name.starts_with(kOperatorToken))
    fail("this operator token belongs to another node or an earlier run: read operator.token again");
  const auto expiry = token != nullptr ? token->expiryOf(hash) : std::nullopt;
  if (!expiry) {
    // The token may just have been created or replaced through another node.
    if (!shown.name.empty()) requireFresh(freshness);
    fail("this token is not known here: it was revoked or replaced, or was never valid");
  }
  const WallTime now = std::chrono::system_clock::now();
  if (*expiry != WallTime::max()) control_->tokenUses.note(state.tokens, shown.name, hash, now);
  if (*expiry <= token->judgedAt(now, state.lastStamp))
    fail("token " + inQuotes(shown.name) +
         (hash == token->secretHash ? " expired at " : " was replaced, and its former secret expired at ") +
         rfc3339Seconds(*expiry));
  return {"token " + inQuotes(shown.name), &token->rules};
}

std::string AccessGate::callerOf(const Route& route, const Request& request) {
  const bool checked = !route.need.isNothing() && !route.need.letsNodesIn();
  const std::string* credentials = checked ? credentialsIn(request) : nullptr;
  if (credentials == nullptr)
    return request.certificate.empty() ? "" : std::string(kByCertificate) + oneLine(request.certificate);
  const std::string_view name = parseToken(textIn(*credentials)).value_or(TokenText{}).name;
  if (name.starts_with(kOperatorToken))
    return std::string(kByOperator).append(name.substr(kOperatorToken.size()));
  return std::string(kByToken).append(name);
}

}  // namespace clusterkit::http
