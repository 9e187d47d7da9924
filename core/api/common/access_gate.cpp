#include "api/common/access_gate.hpp"

#include "api/common/api_answers.hpp"
#include "base/text.hpp"
#include "cluster/codec/event_json.hpp"
#include "cluster/codec/token_text.hpp"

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

void catchUpForAccess(const Cluster& cluster, Responder& responder) {
  const auto kept = std::make_shared<Responder>(std::move(responder));
  const MonotonicTime deadline = std::chrono::steady_clock::now() + kAccessBarrierTimeout;
  cluster.proposer.readBarrier(deadline, [kept](const Answer<LogIndex>& barrier) {
    if (barrier) return kept->resume({});
    kept->fail(
        {ErrorCode::unavailable,
         "this node would refuse these credentials, but cannot confirm that its permissions are current: " +
             errorOf(barrier.failure()).message,
         Applied::no});
  });
}

void AccessGate::check(const Route& route, const Request& head, Freshness freshness) const {
  if (route.need.isNothing()) return;
  if (isBetweenNodes(route, head)) return;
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
  if (caller.rules == nullptr) return;
  const auto rule = route.need.ruleFor(head, Router::parameters(route, head.path));
  if (!rule || permits(*caller.rules, *rule)) return;
  // A token's permissions change only together with its secret.
  if (credentialsIn(head) == nullptr) requireFresh(freshness);
  refuse(ErrorCode::forbidden, caller.name + " lacks the permission " + textOf(*rule));
}

// Without a state the node knows no token.
AccessGate::Caller AccessGate::everybody(const ClusterState& state) const {
  if (!state.exists() && control_->wasClosed)
    refuse(ErrorCode::notReady, "this node has just started and has not loaded the permissions yet");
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
  const AccessToken* rights = state.tokens.find(std::string(kCertificateToken) + head.certificate);
  if (rights == nullptr) return caller;
  if (rights->expired(std::chrono::system_clock::now(), state.lastStamp)) {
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
  const std::string_view wanted = operates ? std::string_view(control_->operatorHash)
                                  : token  ? std::string_view(token->secretHash)
                                           : std::string_view();
  if (wanted.empty() || !isSameHash(hash, wanted)) {
    if (shown.name.starts_with(kOperatorToken))
      fail("this operator token belongs to another node or an earlier run: read operator.token again");
    // A wrong secret of a known token is refused at once, so that every guess counts against the limit.
    if (token == nullptr && !shown.name.empty()) requireFresh(freshness);
    fail("this token is not known here; it may have been revoked or replaced");
  }
  if (operates) return {"the operator", &everyRule()};
  if (token->expired(std::chrono::system_clock::now(), state.lastStamp))
    fail("token " + inQuotes(shown.name) + " expired at " + rfc3339Seconds(token->expiresAt));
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
