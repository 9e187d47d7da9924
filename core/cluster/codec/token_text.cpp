#include "cluster/codec/token_text.hpp"

#include <cstdint>

#include "base/sha256.hpp"

namespace clusterkit {
namespace {

constexpr std::string_view kMark = "ck.";

// Encodes without padding.
std::string base64url(std::string_view bytes) {
  static constexpr char kDigits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  std::string text;
  std::uint32_t held = 0;
  int bits = 0;
  for (const char c : bytes) {
    held = held << 8 | static_cast<unsigned char>(c);
    for (bits += 8; bits >= 6; bits -= 6) text += kDigits[held >> (bits - 6) & 63];
  }
  if (bits > 0) text += kDigits[held << (6 - bits) & 63];
  return text;
}

}  // namespace

std::optional<TokenText> parseToken(std::string_view text) {
  if (!text.starts_with(kMark)) return std::nullopt;
  text.remove_prefix(kMark.size());
  const std::size_t dot = text.rfind('.');  // A name may contain dots.
  if (dot == std::string_view::npos || dot == 0 || dot + 1 == text.size()) return std::nullopt;
  return TokenText{text.substr(0, dot), text.substr(dot + 1)};
}

std::string tokenText(std::string_view name, std::string_view random) {
  return std::string(kMark).append(name).append(".").append(base64url(random));
}

std::string secretHash(std::string_view secret) { return sha256(secret); }

bool isSameHash(std::string_view a, std::string_view b) {
  unsigned difference = a.size() == b.size() ? 0 : 1;
  for (std::size_t i = 0; i < a.size() && i < b.size(); ++i)
    difference |= static_cast<unsigned char>(a[i]) ^ static_cast<unsigned char>(b[i]);
  return difference == 0;
}

}  // namespace clusterkit
