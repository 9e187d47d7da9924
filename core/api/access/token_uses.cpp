#include "api/access/token_uses.hpp"

#include <algorithm>
#include <optional>

namespace clusterkit::http {
namespace {

constexpr std::size_t kMaxReported = 20;
constexpr Duration kRecentAttempt = std::chrono::minutes(10);

bool needsWarning(const AccessToken& token, WallTime expiry, WallTime lastUse, WallTime now) {
  if (expiry <= now) return lastUse >= expiry && now - lastUse < kRecentAttempt;
  const Duration fifth = (expiry - token.createdAt) / 5;
  return expiry - now <= std::min<Duration>(fifth, kTokenWarning) && now - lastUse <= 2 * fifth;
}

}  // namespace

void TokenUses::note(const AccessTokens& tokens, std::string_view name, std::string_view hash, WallTime now) {
  const std::scoped_lock lock(mutex_);
  lastUses_[{std::string(name), std::string(hash)}] = now;
  if (lastUses_.size() < cleanAt_) return;
  std::erase_if(lastUses_, [&tokens](const auto& use) {
    const AccessToken* token = tokens.find(use.first.first);
    return token == nullptr || !token->expiryOf(use.first.second);
  });
  cleanAt_ = std::max(cleanAt_, 2 * lastUses_.size());
}

std::vector<ExpiringToken> TokenUses::expiring(const AccessTokens& tokens, WallTime now) const {
  std::vector<ExpiringToken> all;
  const std::scoped_lock lock(mutex_);
  for (const auto& [key, lastUse] : lastUses_) {
    const auto& [name, hash] = key;
    const AccessToken* token = tokens.find(name);
    const auto expiry = token != nullptr ? token->expiryOf(hash) : std::nullopt;
    if (!expiry || !needsWarning(*token, *expiry, lastUse, now)) continue;
    all.push_back({name, hash != token->secretHash,
                   std::chrono::ceil<std::chrono::seconds>(std::max(*expiry, now) - now)});
  }
  std::ranges::stable_sort(all, {}, &ExpiringToken::left);
  all.resize(std::min(all.size(), kMaxReported));
  return all;
}

}  // namespace clusterkit::http
