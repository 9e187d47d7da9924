#include "base/text_decoder.hpp"

#include <istream>
#include <string_view>
#include <utility>

#include "base/text_encoding.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kPieceBytes = 64 * 1024;  // It is even, so no piece splits a code unit of UTF-16.

// Returns how many bytes at the end belong to a character that may continue.
std::size_t unfinishedBytes(std::string_view bytes, std::string_view utf16Mark) {
  const auto fromEnd = [bytes](std::size_t count) {
    return static_cast<unsigned char>(bytes[bytes.size() - count]);
  };
  if (!utf16Mark.empty()) {
    const bool isHighSurrogate = (fromEnd(utf16Mark == "\xFF\xFE" ? 1 : 2) & 0xFC) == 0xD8;
    return isHighSurrogate ? 2 : 0;
  }
  for (std::size_t count = 1; count <= 3; ++count)
    if (fromEnd(count) >= 0xC0) return count;
  return 0;
}

}  // namespace

std::string TextDecoder::next() {
  if (hasEnded_) return {};  // At a terminal, another read would wait for a second Ctrl-D.
  std::string bytes = std::exchange(rest_, {});
  const std::size_t kept = bytes.size();
  bytes.resize(kept + kPieceBytes);
  const auto count = static_cast<std::size_t>(in_.rdbuf()->sgetn(bytes.data() + kept, kPieceBytes));
  bytes.resize(kept + count);
  hasEnded_ = count < kPieceBytes;
  const bool isFirst = !std::exchange(hasBegun_, true);
  if (isFirst && hasUtf16Mark(bytes)) utf16Mark_ = bytes.substr(0, 2);
  if (!hasEnded_) {
    rest_ = bytes.substr(bytes.size() - unfinishedBytes(bytes, utf16Mark_));
    bytes.resize(bytes.size() - rest_.size());
  }
  if (isFirst) return decodeText(bytes);
  return utf16Mark_.empty() ? bytes : decodeText(utf16Mark_ + bytes);
}

}  // namespace clusterkit
