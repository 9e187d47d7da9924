// Whether bytes are well-formed UTF-8 (RFC 3629: no overlong forms, no surrogates, nothing above U+10FFFF).
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace clusterkit {

struct Utf8Character {
  char32_t point = U'\uFFFD';
  std::size_t length = 0;  // It counts bytes, and is 0 if they are not well-formed.
};

Utf8Character firstUtf8Character(std::string_view bytes) noexcept;
bool isUtf8(std::string_view bytes) noexcept;
// Length of the well-formed sequence at the start of `bytes`, 0 when there is none.
inline std::size_t utf8SequenceLength(std::string_view bytes) noexcept {
  return firstUtf8Character(bytes).length;
}
// The beginning of `bytes` in whole characters, at most `limit` bytes. What is no UTF-8 becomes U+FFFD.
std::string cutUtf8(std::string_view bytes, std::size_t limit);

}  // namespace clusterkit
