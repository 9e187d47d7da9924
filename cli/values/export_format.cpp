#include "cli/values/export_format.hpp"

#include <utility>

#include "base/base64.hpp"
#include "base/json_body.hpp"
#include "base/text.hpp"
#include "base/text_encoding.hpp"
#include "base/units.hpp"
#include "base/utf8.hpp"
#include "cli/arguments/arguments.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit::cli {
namespace {

// Throws JsonError.
ExportedValue parseExportedValue(const JsonBody& entry, const std::string& prefix) {
  entry.allowOnly({"key", "flags", "value", "ttl"});
  if (!entry.has("value")) throw JsonError("field value is missing");
  const std::string key = prefix + entry.requiredText("key"), ttl = entry.text("ttl").value_or("");
  auto bytes = fromBase64(entry.text("value").value_or(""));
  if (!bytes) throw JsonError("the value of " + inQuotes(key) + " is not valid Base64");
  if (key.size() > kMaxKeyBytes)
    throw JsonError("the key " + inQuotes(key) + " has more than " + std::to_string(kMaxKeyBytes) + " bytes");
  if (bytes->size() > kMaxValueBytes)
    throw JsonError("the value of " + inQuotes(key) + " has more than " + formatSize(kMaxValueBytes));
  if (!ttl.empty() && !isValueTtl(parseDuration(ttl).value_or(Duration())))
    throw JsonError("ttl " + inQuotes(ttl) + ": expected a time from 1ms to 8760h, such as 30s");
  return {key, *std::move(bytes), ttl};
}

std::vector<JsonBody> parseEntries(std::string_view text, const std::string& name) try {
  return JsonBody::parseArray(decodeText(text));
} catch (const EncodingError& error) {
  throw UsageError(name + " " + error.what());
} catch (const JsonError& error) {
  throw UsageError(name + R"( is not an export such as [{"key":"a","value":"Base64"}]: )" + error.what());
}

}  // namespace

std::string exportedJson(const ExportedValue& value) {
  JsonText json;
  json.beginObject().field("key", value.key).key("flags").number(0).field("value", toBase64(value.bytes));
  if (!value.ttl.empty()) json.field("ttl", value.ttl);
  return json.endObject().take();
}

Export parseExport(std::string_view text, const std::string& name, const std::string& prefix) {
  // JSON would turn other bytes into different keys.
  if (!isUtf8(prefix)) throw UsageError("--prefix " + inQuotes(prefix) + " is not valid UTF-8");
  Export all;
  for (const JsonBody& entry : parseEntries(text, name)) {
    try {
      all.withFlags += entry.number("flags") > 0U ? 1U : 0U;
      all.values.push_back(parseExportedValue(entry, prefix));
    } catch (const JsonError& error) {
      throw UsageError(name + ", entry " + std::to_string(all.values.size() + 1) + ": " + error.what());
    }
  }
  return all;
}

}  // namespace clusterkit::cli
