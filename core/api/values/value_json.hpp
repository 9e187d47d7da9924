// Values in requests and responses. What reads throws RequestError for what is not allowed.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/json_body.hpp"
#include "base/json_text.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit::http {

// "value" if the bytes are UTF-8, otherwise "value_base64".
void writeValueBytes(JsonText& json, std::string_view bytes);
// From exactly one of these two fields.
std::string parseValueBytes(const JsonBody& body);

const std::string& checkedKey(const std::string& key);
Duration valueTtlIn(const std::optional<std::string>& text);  // 0: there is none

}  // namespace clusterkit::http
