// The text of a token, as clients send it: "ck.NAME.SECRET". Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace clusterkit {

inline constexpr std::size_t kSecretBytes = 32;

struct TokenText {
  std::string_view name;
  std::string_view secret;  // base64url (RFC 4648)
};
// Nothing for what is no token. The views are into `text`.
std::optional<TokenText> parseToken(std::string_view text);
// `random`: kSecretBytes that nobody can guess.
std::string tokenText(std::string_view name, std::string_view random);

// What is kept of a secret: its SHA-256.
std::string secretHash(std::string_view secret);
// Takes the same time wherever the hashes differ.
bool isSameHash(std::string_view a, std::string_view b);

}  // namespace clusterkit
