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
  if (token == nullptr) return;
  kind_ = Kind::Token;
  secretHash_ = token->secretHash;
}

bool StreamAuthorization::holds(const ClusterState& state) const {
  if (ends_ != std::chrono::sys_seconds::max() &&
      ends_ <= std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()))
    return false;
  if (kind_ == Kind::Operator) return true;
  if (kind_ == Kind::Everybody) return !state.accessClosed;
  const AccessToken* token = tokenOf(by_, state);
  return token != nullptr && token->secretHash == secretHash_ &&
         !token->expired(std::chrono::system_clock::now(), state.lastStamp) && permits(token->rules, rule_);
}

void StreamAuthorization::require(const ClusterState& state) const {
  if (!holds(state))
    throw RequestError(ErrorCode::unauthorized,
                       "this request cannot continue: authentication was enabled, or its token has expired");
}

}  // namespace clusterkit::http
