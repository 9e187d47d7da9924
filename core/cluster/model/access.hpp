// Access control: the tokens of the cluster, and whether a request needs one.
#pragma once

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

struct AccessToken {
  std::string secretHash = {};  // This is the SHA-256 of the secret. It is empty for a certificate token.
  std::vector<AccessRule> rules = {};
  WallTime createdAt{};
  WallTime expiresAt{};        // A default WallTime means that the token never expires.
  std::string createdBy = {};  // This names the requester, as in events.
  Duration setBack{};          // AdjustClock has moved the token's dates back by this much (feature level 3).

  bool expired(WallTime now) const { return expiresAt != WallTime{} && expiresAt <= now; }
  // Use this overload with a node's own clock. If that clock was set back, a token that had expired by
  // `lastStamp`, the newest timestamp of the state, stays expired until AdjustClock has corrected its dates.
  bool expired(WallTime now, WallTime lastStamp) const {
    return expired(now) || (createdAt > now && expired(lastStamp));
  }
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
};
struct RevokeToken {
  static constexpr std::string_view name = "revoke_token";
  static constexpr std::uint32_t since = 1;
  std::string token;
};
// SetAccess enables or disables authentication. While `closed` is set, every request needs a token.
struct SetAccess {
  static constexpr std::string_view name = "set_access";
  static constexpr std::uint32_t since = 1;
  bool closed = false;
};
Outcome applyBody(ApplyStep& step, const CreateToken& command);
Outcome applyBody(ApplyStep& step, const RevokeToken& command);
Outcome applyBody(ApplyStep& step, const SetAccess& command);

auto tableOf(fields::Type<AccessToken>)
    -> fields::Table<fields::Data<2, &AccessToken::secretHash>, fields::Message<3, &AccessToken::rules>,
                     fields::Varint<4, &AccessToken::createdAt>, fields::Varint<5, &AccessToken::expiresAt>,
                     fields::Data<6, &AccessToken::createdBy>,
                     fields::Since<3, fields::Varint<7, &AccessToken::setBack>>>;
auto tableOf(fields::Type<CreateToken>)
    -> fields::Table<fields::Data<1, &CreateToken::token>, fields::Data<2, &CreateToken::secretHash>,
                     fields::Message<3, &CreateToken::rules>, fields::Varint<4, &CreateToken::lifetime>,
                     fields::Varint<5, &CreateToken::replace>>;
auto tableOf(fields::Type<RevokeToken>) -> fields::Table<fields::Data<1, &RevokeToken::token>>;
auto tableOf(fields::Type<SetAccess>) -> fields::Table<fields::Varint<1, &SetAccess::closed>>;

}  // namespace clusterkit
