// The messages that the readers of JSON share.
#pragma once

#include <cstddef>
#include <string_view>

#include "base/json_body.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"

namespace clusterkit {

inline constexpr const char* kJsonIsNotUtf8 = "the JSON is not valid UTF-8";
inline constexpr const char* kJsonIsNoArray = "the JSON must be an array";
inline constexpr const char* kArrayHasOtherValues = "the array must hold only objects";

// Returns the error for a text that the parser has refused for this reason.
inline JsonError invalidJson(std::string_view reason) {
  constexpr std::size_t kMaxReason = 120;  // Poco quotes a number of any length.
  return JsonError("the JSON is invalid: " + oneLine(cutUtf8(reason, kMaxReason)));
}

}  // namespace clusterkit
