#include "cli/values/export_format.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "base/base64.hpp"
#include "base/json_array_reader.hpp"
#include "base/json_body.hpp"
#include "base/text.hpp"
#include "base/text_encoding.hpp"
#include "base/units.hpp"
#include "base/utf8.hpp"
#include "cli/arguments/arguments.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit::cli {
namespace {

// Returns null if the field is absent or null.
const FlatJsonValue* fieldOfEntry(const FlatJsonObject& entry, std::string_view name) {
  const auto found = entry.find(name);
  const bool isAbsent = found == entry.end() || std::holds_alternative<std::nullptr_t>(found->second);
  return isAbsent ? nullptr : &found->second;
}

// This and the next two functions throw JsonError.
std::string textOfEntry(const FlatJsonObject& entry, const std::string& name) {
  const FlatJsonValue* const field = fieldOfEntry(entry, name);
  if (field == nullptr) return {};
  if (const auto* const text = std::get_if<std::string>(field)) return *text;
  throw JsonError("field " + name + " must be a string");
}

bool hasFlags(const FlatJsonObject& entry) {
  const FlatJsonValue* const field = fieldOfEntry(entry, "flags");
  if (field == nullptr) return false;
  if (const auto* const flags = std::get_if<std::uint64_t>(field)) return *flags > 0;
  throw JsonError(std::holds_alternative<std::int64_t>(*field) ? "field flags is out of range"
                                                               : "field flags must be a whole number");
}

ExportedValue parseExportedValue(const FlatJsonObject& entry, const std::string& prefix) {
  static const std::vector<std::string> known{"key", "flags", "value", "ttl"};
  for (const auto& [name, field] : entry)
    if (!std::ranges::contains(known, name))
      throw JsonError("field " + name + " is not known here; allowed: " + joined(known));
  if (fieldOfEntry(entry, "value") == nullptr) throw JsonError("field value is missing");
  const std::string key = prefix + textOfEntry(entry, "key");
  if (key.size() == prefix.size()) throw JsonError("field key is missing");
  const std::string ttl = textOfEntry(entry, "ttl");
  auto bytes = fromBase64(textOfEntry(entry, "value"));
  if (!bytes) throw JsonError("the value of " + inQuotes(key) + " is not valid Base64");
  if (key.size() > kMaxKeyBytes)
    throw JsonError("the key " + inQuotes(key) + " has more than " + std::to_string(kMaxKeyBytes) + " bytes");
  if (bytes->size() > kMaxValueBytes)
    throw JsonError("the value of " + inQuotes(key) + " has more than " + formatSize(kMaxValueBytes));
  if (!ttl.empty() && !isValueTtl(parseDuration(ttl).value_or(Duration())))
    throw JsonError("ttl " + inQuotes(ttl) + ": expected a time from 1ms to 8760h, such as 30s");
  return {key, *std::move(bytes), ttl};
}

void readEntries(std::istream& in, const std::string& name,
                 const std::function<void(const FlatJsonObject&)>& take) try {
  readJsonArray(in, take);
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

std::size_t readExport(std::istream& in, const std::string& name, const std::string& prefix,
                       const std::function<void(const ExportedValue&)>& take) {
  // JSON would turn other bytes into different keys.
  if (!isUtf8(prefix)) throw UsageError("--prefix " + inQuotes(prefix) + " is not valid UTF-8");
  std::size_t count = 0, withFlags = 0;
  // A syntax error further on takes precedence, because it may be what has made an entry look wrong.
  std::optional<std::string> problem;
  readEntries(in, name, [&](const FlatJsonObject& entry) {
    if (problem) return;
    ++count;
    try {
      withFlags += hasFlags(entry) ? 1U : 0U;
      take(parseExportedValue(entry, prefix));
    } catch (const JsonError& error) {
      problem = error.what();
    }
  });
  if (problem) throw UsageError(name + ", entry " + std::to_string(count) + ": " + *problem);
  return withFlags;
}

}  // namespace clusterkit::cli
