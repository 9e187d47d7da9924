// The text of a token as clients send it: "ck.NAME.SECRET". All functions are pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace clusterkit {

inline constexpr std::size_t kSecretBytes = 32;

struct TokenText {
  std::string_view name;
  std::string_view secret;  // The secret is in base64url (RFC 4648).
};
// Splits a token into views of `text`. Returns nullopt if `text` is not a token.
std::optional<TokenText> parseToken(std::string_view text);
// Builds a token's text. `random` must be kSecretBytes cryptographically random bytes.
std::string tokenText(std::string_view name, std::string_view random);

// Returns the SHA-256 of a secret, which is all that the state stores of it.
std::string secretHash(std::string_view secret);
// Compares two hashes in a time that does not depend on where they differ.
bool isSameHash(std::string_view a, std::string_view b);

}  // namespace clusterkit
