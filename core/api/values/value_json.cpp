#include "api/values/value_json.hpp"

#include <utility>

#include "base/base64.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "base/utf8.hpp"
#include "cluster/model/state.hpp"
#include "http/common/errors.hpp"

namespace clusterkit::http {

void writeValueBytes(JsonText& json, std::string_view bytes) {
  if (isUtf8(bytes))
    json.field("value", bytes);
  else
    json.field("value_base64", toBase64(bytes));
}

std::string parseValueBytes(const JsonBody& body) {
  std::optional<std::string> text = body.text("value");
  const std::optional<std::string> encoded = body.text("value_base64");
  if (text.has_value() == encoded.has_value()) refuseRequest("a put has either value or value_base64");
  if (text) return *std::move(text);
  // The decoder ignores white space, and an incomplete last group.
  std::optional<std::string> bytes = fromBase64(*encoded);
  if (!bytes || (bytes->size() + 2) / 3 * 4 != encoded->size())
    refuseRequest("value_base64 must be base64 with padding and without white space, it is " +
                  inQuotes(*encoded));
  return *std::move(bytes);
}

const std::string& checkedKey(const std::string& key) {
  if (key.empty() || key.size() > kMaxKeyBytes)
    refuseRequest("a key must have 1 to 512 bytes, this one has " + std::to_string(key.size()));
  return key;
}

Duration parseValueTtl(const std::optional<std::string>& text) {
  if (!text) return {};
  const std::optional<Duration> ttl = parseDuration(*text);
  if (!ttl || !isValueTtl(*ttl))
    refuseRequest("ttl must be a time from 1ms to 8760h, such as 30s; it is " + inQuotes(*text));
  return *ttl;
}

}  // namespace clusterkit::http
