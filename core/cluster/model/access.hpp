// Who may do what: the tokens of the cluster, and whether those who show none may do everything.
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

// The name of a token has 1 to 64 of a-z, 0-9, '.', '_' and '-'. One with this in front has no secret: it is the name in
// a client certificate, whatever its characters.
inline constexpr std::string_view kCertificateToken = "certificate:";
inline constexpr std::size_t kSecretHashBytes = 32;

struct AccessToken {
  std::string secretHash = {};  // SHA-256
  std::vector<AccessRule> rules = {};
  WallTime createdAt{};
  WallTime expiresAt{};        // epoch start: never
  std::string createdBy = {};  // who asked for it, as in events
  Duration setBack{};          // since level 3; how far AdjustClock has moved its dates back

  bool expired(WallTime now) const { return expiresAt != WallTime{} && expiresAt <= now; }
  // For a node's own clock. After that clock was set back, and until AdjustClock has corrected the dates, a token that
  // had expired by the newest timestamp of the state stays expired.
  bool expired(WallTime now, WallTime lastStamp) const {
    return expired(now) || (createdAt > now && expired(lastStamp));
  }
  bool administers() const {
    return !secretHash.empty() && permits(rules, {AccessArea::Admin, AccessRight::Write});
  }
};
using AccessTokens = PersistentMap<AccessToken>;  // by name

// When the last token with the rule admin=write ends, of those with a secret: a certificate counts only where nodes
// ask for one. Nothing when there is none; WallTime::max() when one never ends.
std::optional<WallTime> administeredUntil(const AccessTokens& tokens, WallTime now);

// Empty, or why there cannot be such a token.
std::string faultOf(std::string_view name, const AccessToken& token);
inline bool fits(const AccessTokens::Entry& entry) { return faultOf(entry.key, entry.value).empty(); }

struct CreateToken {
  static constexpr std::string_view name = "create_token";
  static constexpr std::uint32_t since = 1;
  std::string token;
  std::string secretHash = {};
  std::vector<AccessRule> rules = {};
  Duration lifetime{};  // from the command's stamp; 0: for ever
  bool replace = false;
};
struct RevokeToken {
  static constexpr std::string_view name = "revoke_token";
  static constexpr std::uint32_t since = 1;
  std::string token;
};
// Closed: nobody may do anything without a token.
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
