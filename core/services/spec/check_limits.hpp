// The limits on the request of an HTTP check and the arguments of a script. Everything is pure.
#pragma once

#include <algorithm>
#include <string_view>

#include "services/spec/service.hpp"

namespace clusterkit {

inline constexpr std::size_t kMaxCheckParts = 64;  // A check has at most this many arguments or headers.
inline constexpr std::size_t kMaxCheckBodyBytes = 16 * 1024;

// Returns whether the text may be a method or the name of a header.
inline bool isCheckWord(std::string_view text) {
  const auto allowed = [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || c == '-' || c == '_';
  };
  return !text.empty() && text.size() <= kMaxServiceNameBytes &&
         std::all_of(text.begin(), text.end(), allowed);
}

}  // namespace clusterkit
