// Creates and revokes tokens, and enables and disables authentication. While it is enabled, no command
// removes the last token that could disable it.
#include <algorithm>

#include "base/text.hpp"
#include "cluster/apply/apply_step.hpp"
#include "cluster/codec/collections.hpp"
#include "cluster/codec/token_text.hpp"
#include "cluster/model/access.hpp"
#include "cluster/quota/quotas.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kMaxRules = 100;
constexpr std::size_t kMaxName = 64;
constexpr std::size_t kMaxCertificateName = 256;

bool isNameCharacter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '.' || c == '_' || c == '-';
}

std::string faultOfName(std::string_view name) {
  if (name.starts_with(kCertificateToken)) {
    name.remove_prefix(kCertificateToken.size());
    return !name.empty() && name.size() <= kMaxCertificateName && isUtf8(name)
               ? ""
               : "the name in a certificate must have 1 to 256 bytes of UTF-8";
  }
  const bool good =
      !name.empty() && name.size() <= kMaxName && std::all_of(name.begin(), name.end(), isNameCharacter);
  return good ? "" : "a token's name must have 1 to 64 of a-z, 0-9, '.', '_' and '-', not " + inQuotes(name);
}

Outcome change(ApplyStep& step, AccessTokens tokens) {
  ClusterState& state = step.state;
  if (state.accessClosed && administeredUntil(state.tokens, step.now) && !administeredUntil(tokens, step.now))
    return refused(OutcomeCode::NoAdministrator,
                   "access is closed, and no other token has the rule admin=write; make one first");
  state.tokens = std::move(tokens);
  return {OutcomeCode::Applied, {}, step.index.value, {}};
}

// Returns the secrets of `replaced` that stay valid, until `end` at the latest.
std::vector<FormerSecret> overlapping(const AccessToken& replaced, WallTime now, WallTime end) {
  std::vector<FormerSecret> secrets = {
      {replaced.secretHash, replaced.expiresAt == WallTime{} ? end : replaced.expiresAt}};
  secrets.append_range(replaced.formerSecrets);
  std::erase_if(secrets, [now](const FormerSecret& secret) { return secret.expiresAt <= now; });
  for (FormerSecret& secret : secrets) secret.expiresAt = std::min(secret.expiresAt, end);
  return secrets;
}

}  // namespace

std::optional<WallTime> AccessToken::expiryOf(std::string_view hash) const {
  const WallTime own = expiresAt == WallTime{} ? WallTime::max() : expiresAt;
  if (isSameHash(hash, secretHash)) return own;
  for (const FormerSecret& former : formerSecrets)
    if (isSameHash(hash, former.hash)) return std::min(own, former.expiresAt);
  return std::nullopt;
}

std::optional<WallTime> administeredUntil(const AccessTokens& tokens, WallTime now) {
  std::optional<WallTime> last;
  for (const auto& [name, token, hash, weight] : tokens) {
    if (!token.administers() || token.expired(now)) continue;
    const WallTime end = token.expiresAt == WallTime{} ? WallTime::max() : token.expiresAt;
    last = std::max(last.value_or(end), end);
  }
  return last;
}

std::string faultOf(std::string_view name, const AccessToken& token) {
  if (std::string fault = faultOfName(name); !fault.empty()) return fault;
  const std::size_t hashBytes = name.starts_with(kCertificateToken) ? 0 : kSecretHashBytes;
  if (token.secretHash.size() != hashBytes)
    return "the hash of this token's secret must have " + std::to_string(hashBytes) + " bytes";
  if (token.formerSecrets.size() > kMaxFormerSecrets)
    return "4 former secrets of this token are still valid; wait for the end of an overlap, or replace it "
           "without one";
  for (const FormerSecret& former : token.formerSecrets)
    if (former.hash.size() != kSecretHashBytes) return "only a token with a secret can have an overlap";
  if (token.setBack < Duration::zero() || token.expiresAt > WallTime::max() - token.setBack)
    return "the dates of this token are out of range";
  if (token.rules.empty() || token.rules.size() > kMaxRules) return "a token must have 1 to 100 rules";
  for (const AccessRule& rule : token.rules) {
    if (rule.prefix.size() > kMaxKeyBytes || !isUtf8(rule.prefix))
      return "the prefix of a rule must have 1 to 512 bytes of UTF-8";
    // This released text is part of the state hash, so it cannot mention services.
    if (!rule.prefix.empty() && !hasPrefixes(rule.area)) return "only values and groups have a prefix";
  }
  return {};
}

Outcome applyBody(ApplyStep& step, const CreateToken& command) {
  // Nodes check a token by their clocks, and the time of the state may be ahead of those.
  const WallTime now =
      step.state.level >= AdjustClock::since && step.stamp > WallTime{} ? step.stamp : step.now;
  AccessToken token{command.secretHash, command.rules, now, {}, std::string(step.by)};
  if (command.lifetime < Duration::zero() || command.lifetime > WallTime::max() - now)
    return refused(OutcomeCode::InvalidArgument, "a token cannot end at that time");
  if (command.lifetime > Duration::zero()) token.expiresAt = now + command.lifetime;
  if (command.overlap < Duration::zero() || command.overlap > WallTime::max() - now)
    return refused(OutcomeCode::InvalidArgument, "an overlap cannot end at that time");
  if (const AccessToken* replaced = step.state.tokens.find(command.token);
      replaced != nullptr && command.overlap > Duration::zero())
    token.formerSecrets = overlapping(*replaced, now, now + command.overlap);
  if (std::string fault = faultOf(command.token, token); !fault.empty())
    return refused(OutcomeCode::InvalidArgument, std::move(fault));
  AccessTokens tokens = step.state.tokens;
  if (tokens.find(command.token) && !command.replace)
    return refused(OutcomeCode::TokenExists, "there is a token " + inQuotes(command.token) + " already");
  const bool isNew = put(tokens, step.seed(), command.token, std::move(token));
  if (isNew && tokens.size() > kMaxTokens)
    return refused(OutcomeCode::QuotaExceeded,
                   "there are 10000 tokens already; revoke those that nobody needs");
  const Quota quota = tokenQuota(step.state);
  if (auto refusal = beyondQuota(step.state, quota, quota.used, tokens.weight())) return *std::move(refusal);
  return change(step, std::move(tokens));
}

Outcome applyBody(ApplyStep& step, const RevokeToken& command) {
  AccessTokens tokens = step.state.tokens;
  if (!tokens.erase(command.token))
    return refused(OutcomeCode::NotFound, "there is no token " + inQuotes(command.token));
  return change(step, std::move(tokens));
}

Outcome applyBody(ApplyStep& step, const SetAccess& command) {
  if (command.closed && !administeredUntil(step.state.tokens, step.now))
    return refused(OutcomeCode::NoAdministrator,
                   "no token has the rule admin=write, so nobody could open access again; make one first");
  step.state.accessClosed = command.closed;
  step.state.accessProtected = false;
  step.state.sourceAddresses = PersistentMap<SourceAddresses>(step.seed());
  return {OutcomeCode::Applied, {}, step.index.value, {}};
}

}  // namespace clusterkit
