// Keys and values in requests and responses. The functions that read throw RequestError for invalid input.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/json_body.hpp"
#include "base/json_text.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit::http {

// Writes the field "value" if the bytes are UTF-8, and otherwise "value_base64".
void writeValueBytes(JsonText& json, std::string_view bytes);
// Returns the bytes of "value" or "value_base64". The body must have exactly one of the two.
std::string parseValueBytes(const JsonBody& body);

const std::string& checkedKey(const std::string& key);
Duration parseValueTtl(const std::optional<std::string>& text);  // returns 0 if `text` is absent

}  // namespace clusterkit::http
