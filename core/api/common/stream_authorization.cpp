#include "api/common/stream_authorization.hpp"

#include "api/common/access_gate.hpp"

namespace clusterkit::http {

const AccessToken* tokenOf(std::string_view by, const ClusterState& state) {
  if (by.starts_with(kByToken)) return state.tokens.find(by.substr(kByToken.size()));
  if (!by.starts_with(kByCertificate)) return nullptr;
  return state.tokens.find(std::string(kCertificateToken).append(by.substr(kByCertificate.size())));
}

StreamAuthorization::StreamAuthorization(std::string_view by, const ClusterState& state, AccessRule rule)
    : by_(by), rule_(std::move(rule)), kind_(by.starts_with(kByOperator) ? Kind::Operator : Kind::Everybody) {
  const AccessToken* token = tokenOf(by, state);
  // A token that has passed the gate may be gone already.
  if (token != nullptr || by.starts_with(kByToken)) kind_ = Kind::Token;
  if (token != nullptr) secretHash_ = token->secretHash;
}

StreamAuthorization::StreamAuthorization(const Call& call, const ClusterState& state)
    : StreamAuthorization(call.by, state, call.rule.value_or(AccessRule())) {
  ends_ = call.request.certificateEnds;
  if (kind_ == Kind::Token) secretHash_ = secretHashIn(call.request);
}

std::string StreamAuthorization::whyEnded(const ClusterState& state) const {
  if (ends_ != std::chrono::sys_seconds::max() &&
      ends_ <= std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()))
    return "its certificate has expired";
  if (kind_ == Kind::Operator || !state.exists()) return {};
  if (kind_ == Kind::Everybody) return state.accessClosed ? "authentication was enabled" : "";
  const AccessToken* token = tokenOf(by_, state);
  if (token == nullptr) return by_ + " was revoked";
  const auto expiry = token->expiryOf(secretHash_);
  if (!expiry) return by_ + " was replaced";
  if (*expiry <= token->judgedAt(std::chrono::system_clock::now(), state.lastStamp))
    return by_ +
           (secretHash_ == token->secretHash ? " has expired" : " was replaced, and the overlap is over");
  return permits(token->rules, rule_) ? "" : by_ + " lacks the permission " + textOf(rule_);
}

void StreamAuthorization::require(const ClusterState& state) const {
  if (const std::string cause = whyEnded(state); !cause.empty())
    throw RequestError(ErrorCode::unauthorized, "this request cannot continue: " + cause);
}

}  // namespace clusterkit::http
