// Remembers when clients last showed each secret to this node, so that only tokens in use cause an expiry
// warning. A restart forgets the uses.
#pragma once

#include <chrono>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/model/access.hpp"

namespace clusterkit::http {

// A warning begins at most this long before a token expires. packaging/monitoring/alerts.yml has the same
// time.
inline constexpr std::chrono::days kTokenWarning{14};

struct ExpiringToken {
  std::string name;
  bool isFormerSecret = false;  // Clients still use a secret that was replaced with an overlap.
  std::chrono::seconds left{};  // This is 0 if it has expired, and clients still try it.

  friend bool operator==(const ExpiringToken&, const ExpiringToken&) = default;
};

// TokenUses is thread-safe, and reads no clock.
class TokenUses {
 public:
  // Records a use of the secret with this hash, which belongs to the token `name` in `tokens`.
  void note(const AccessTokens& tokens, std::string_view name, std::string_view hash, WallTime now);
  // Returns the secrets in the last fifth of their lifetime or overlap that were used within two fifths of
  // it, and expired ones that were tried in the last ten minutes. At most 20 are returned, the most urgent
  // first.
  std::vector<ExpiringToken> expiring(const AccessTokens& tokens, WallTime now) const;

 private:
  mutable std::mutex mutex_;
  std::map<std::pair<std::string, std::string>, WallTime> lastUses_;  // The key is a name and a hash.
  std::size_t cleanAt_ = 64;  // At this size, the secrets that no longer exist are forgotten.
};

}  // namespace clusterkit::http
