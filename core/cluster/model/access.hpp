// Access control: the tokens of the cluster, and whether a request needs one.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/persistent_map.hpp"
#include "cluster/model/access_rules.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

struct ApplyStep;
struct Outcome;

// A token's name has 1 to 64 of a-z, 0-9, '.', '_' and '-'. A token whose name has this prefix has no secret.
// The rest of its name is the name in a client certificate, and may contain any characters.
inline constexpr std::string_view kCertificateToken = "certificate:";
inline constexpr std::size_t kSecretHashBytes = 32;

// The mode says what a client without a token may do.
enum class AccessMode : std::uint8_t {
  Open,       // It may do everything.
  Protected,  // It may do everything from a member's machine, and only use discovery from any other.
  Closed      // It may do nothing.
};
constexpr std::string_view toString(AccessMode mode) {
  return mode == AccessMode::Open ? "open" : mode == AccessMode::Protected ? "protected" : "closed";
}
// From this level on, a cluster can be protected, and can check the `Host` header.
inline constexpr FeatureLevel kProtectionLevel = 8;
// From this level on, a token's former secret can stay valid for a while after a rotation.
inline constexpr FeatureLevel kOverlapLevel = 8;

// A FormerSecret was replaced with an overlap. Until it expires, it has the permissions of its token.
struct FormerSecret {
  std::string hash = {};
  WallTime expiresAt{};
};
inline constexpr std::size_t kMaxFormerSecrets = 4;

struct AccessToken {
  std::string secretHash = {};  // This is the SHA-256 of the secret. It is empty for a certificate token.
  std::vector<AccessRule> rules = {};
  WallTime createdAt{};
  WallTime expiresAt{};        // A default WallTime means that the token never expires.
  std::string createdBy = {};  // This names the requester, as in events.
  Duration setBack{};          // AdjustClock has moved the token's dates back by this much (feature level 3).
  std::vector<FormerSecret> formerSecrets = {};  // The newest comes first.

  // Returns when the secret with this hash expires, which may have passed: WallTime::max() if it never does,
  // and nullopt if it is no secret of this token. An empty hash stands for a certificate.
  std::optional<WallTime> expiryOf(std::string_view hash) const;
  bool expired(WallTime now) const { return expiresAt != WallTime{} && expiresAt <= now; }
  // Returns the time with which a node compares this token's expiries. If its clock was set back, a token
  // that had expired by `lastStamp`, the newest timestamp of the state, stays expired until AdjustClock has
  // corrected its dates.
  WallTime judgedAt(WallTime now, WallTime lastStamp) const {
    return createdAt > now ? std::max(now, lastStamp) : now;
  }
  bool expired(WallTime now, WallTime lastStamp) const { return expired(judgedAt(now, lastStamp)); }
  bool administers() const {
    return !secretHash.empty() && permits(rules, {AccessArea::Admin, AccessRight::Write});
  }
};
using AccessTokens = PersistentMap<AccessToken>;  // The key is the token's name.

// Returns when the last unexpired token with admin=write expires: WallTime::max() if one never does, and
// nullopt if there is none. Only tokens with a secret count, because a certificate works only on nodes that
// request one.
std::optional<WallTime> administeredUntil(const AccessTokens& tokens, WallTime now);

// Returns why such a token is invalid, or an empty string if it is valid.
std::string faultOf(std::string_view name, const AccessToken& token);
inline bool fits(const AccessTokens::Entry& entry) { return faultOf(entry.key, entry.value).empty(); }

struct CreateToken {
  static constexpr std::string_view name = "create_token";
  static constexpr std::uint32_t since = 1;
  std::string token;
  std::string secretHash = {};
  std::vector<AccessRule> rules = {};
  Duration lifetime{};  // The lifetime starts at the command's timestamp. 0 means no expiry.
  // Unless `replace` is set, the command is refused if a token with this name exists.
  bool replace = false;
  // The replaced secrets stay valid for this long, but not beyond their own expiry. 0 ends them at once.
  Duration overlap{};
};
struct RevokeToken {
  static constexpr std::string_view name = "revoke_token";
  static constexpr std::uint32_t since = 1;
  std::string token;
};
// SetAccess changes the mode to Closed or Open. No command leads back to Protected.
struct SetAccess {
  static constexpr std::string_view name = "set_access";
  static constexpr std::uint32_t since = 1;
  bool closed = false;
};
Outcome applyBody(ApplyStep& step, const CreateToken& command);
Outcome applyBody(ApplyStep& step, const RevokeToken& command);
Outcome applyBody(ApplyStep& step, const SetAccess& command);

auto tableOf(fields::Type<FormerSecret>)
    -> fields::Table<fields::Data<1, &FormerSecret::hash>, fields::Varint<2, &FormerSecret::expiresAt>>;
auto tableOf(fields::Type<AccessToken>)
    -> fields::Table<fields::Data<2, &AccessToken::secretHash>, fields::Message<3, &AccessToken::rules>,
                     fields::Varint<4, &AccessToken::createdAt>, fields::Varint<5, &AccessToken::expiresAt>,
                     fields::Data<6, &AccessToken::createdBy>,
                     fields::Since<3, fields::Varint<7, &AccessToken::setBack>>,
                     fields::Since<kOverlapLevel, fields::Message<8, &AccessToken::formerSecrets>>>;
auto tableOf(fields::Type<CreateToken>)
    -> fields::Table<fields::Data<1, &CreateToken::token>, fields::Data<2, &CreateToken::secretHash>,
                     fields::Message<3, &CreateToken::rules>, fields::Varint<4, &CreateToken::lifetime>,
                     fields::Varint<5, &CreateToken::replace>,
                     fields::Since<kOverlapLevel, fields::Varint<6, &CreateToken::overlap>>>;
auto tableOf(fields::Type<RevokeToken>) -> fields::Table<fields::Data<1, &RevokeToken::token>>;
auto tableOf(fields::Type<SetAccess>) -> fields::Table<fields::Varint<1, &SetAccess::closed>>;

}  // namespace clusterkit
