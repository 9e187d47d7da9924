// The bytes of a value in the API's JSON: the field is "value" for UTF-8, and "value_base64" otherwise.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/base64.hpp"
#include "base/json_body.hpp"
#include "base/json_text.hpp"
#include "base/utf8.hpp"

namespace clusterkit {

inline JsonText& writeValueBytes(JsonText& json, std::string_view bytes) {
  return isUtf8(bytes) ? json.field("value", bytes) : json.field("value_base64", toBase64(bytes));
}

// Returns nothing if the object has no value. Throws JsonError if the value is malformed.
inline std::optional<std::string> parseValueBytes(const JsonBody& json) {
  const auto encoded = json.text("value_base64");
  if (!encoded) return json.text("value");
  if (auto bytes = fromBase64(*encoded)) return bytes;
  throw JsonError("value_base64 is no Base64");
}

}  // namespace clusterkit
