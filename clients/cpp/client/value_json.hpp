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

// Text with many escapes is also sent in Base64, so that a transaction within the limits for keys and values
// fits into the limit for its body.
inline JsonText& writeValueBytes(JsonText& json, std::string_view bytes) {
  if (isUtf8(bytes)) {
    const std::string text = JsonText().string(bytes).take();
    if (text.size() <= bytes.size() / 3 * 4 + 64) return json.key("value").raw(text);
  }
  return json.field("value_base64", toBase64(bytes));
}

// Returns nothing if the object has no value. Throws JsonError if the value is malformed.
inline std::optional<std::string> parseValueBytes(const JsonBody& json) {
  const auto encoded = json.text("value_base64");
  if (!encoded) return json.text("value");
  if (auto bytes = fromBase64(*encoded)) return bytes;
  throw JsonError("value_base64 is no Base64");
}

}  // namespace clusterkit
