#include "options/options.hpp"

#include <algorithm>
#include <cstring>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>

#include "base/text.hpp"
#include "options/lookalikes.hpp"
#include "options/option_value.hpp"
#include "options/secrecy.hpp"
#include "options/secret_file.hpp"
#include "options/written_value.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kMaxRows = 256;

bool isKeyName(std::string_view name) {
  const auto allowed = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_'; };
  return !name.empty() && name.size() <= 48 && std::all_of(name.begin(), name.end(), allowed);
}

[[noreturn]] void refuseRow(const ck_option& row, const std::string& what) {
  throw std::invalid_argument("option " + inQuotes(row.name) + " " + what);
}

void checkRow(const ck_option& row) {
  if (!isKeyName(row.name)) refuseRow(row, "has a name that is not [a-z0-9_]{1,48}");
  if (row.type < CK_TYPE_STRING || row.type > CK_TYPE_LIST)
    refuseRow(row, "has type " + std::to_string(row.type) + ", known are 1 to 9");
  if (row.help == nullptr) refuseRow(row, "has no help text");
  if (row.type == CK_TYPE_ENUM && (row.choices == nullptr || *row.choices == '\0'))
    refuseRow(row, "has no choices");
  if (row.min > row.max)
    refuseRow(row, "has a range from " + std::to_string(row.min) + " to " + std::to_string(row.max));
  if (row.fallback == nullptr) return;
  if ((row.flags & CK_OPTION_REQUIRED) != 0) refuseRow(row, "is required and has a default");
  try {
    parseOption(row, row.fallback, "/");
  } catch (const std::invalid_argument& e) {
    refuseRow(row, "has the default " + inQuotes(row.fallback) + ", which " + e.what());
  }
}

std::string faultText(const ConfigSection& section, const std::string& origin, const std::string& rest) {
  return (origin.empty() ? section.origin : origin) + ": " + sectionTitle(section) + " " + rest;
}

std::string withSyntaxHint(const std::string& what, std::string_view text) {
  const std::string hint = syntaxHint(text);
  return what + (hint.empty() ? lookalikeHint(text) : "; " + hint);
}

std::string withSyntaxHint(const std::string& what, const ConfigValue& value) {
  return withSyntaxHint(what,
                        std::string_view(value.text).substr(0, value.text.size() - value.comment.size()));
}

std::string keyHint(const std::string& key) {
  const std::string unseen = firstLookalike(key);
  return unseen.empty() ? "" : "; the key has " + unseen;
}

// Returns what follows the key in an error.
std::string citedValue(const ConfigSection& section, const ck_option& row, const std::string& text) {
  if (const auto visible = visibleValue(section.kind, row, text)) return " = " + inQuotes(*visible);
  return row.type == CK_TYPE_SECRET ? " (secret)" : "";
}

// A secret in base64 on a line of its own reads as a key without a value. A slight typo is still shown.
bool mayBeStraySecret(const std::string& key, const ConfigValue& value,
                      const std::vector<std::string>& allowed) {
  const std::string_view text =
      std::string_view(value.text).substr(0, value.text.size() - value.comment.size());
  const std::size_t colon = value.origin.find_last_not_of("0123456789");
  if (colon == std::string::npos || value.origin[colon] != ':' || !isPadding(text)) return false;
  const std::string nearest = nearestName(key, allowed);
  return nearest.empty() || key.size() > nearest.size() + 2;
}

}  // namespace

struct CheckedOptions::Values {
  struct Entry {
    OptionValue value;
    std::string origin;
  };

  OptionRows rows;
  ConfigSection section;  // its name and origin; no values
  std::string instance;
  std::string dataDir;
  std::map<std::string, Entry, std::less<>> entries;

  const ck_option* row(std::string_view name) const {
    for (const auto& r : rows)
      if (name == r.name) return &r;
    return nullptr;
  }
  const Entry* find(const char* name) const {
    const auto at = entries.find(std::string_view(name != nullptr ? name : ""));
    return at == entries.end() ? nullptr : &at->second;
  }
  bool hasSecrets() const {
    return std::any_of(rows.begin(), rows.end(), [](const auto& r) { return r.type == CK_TYPE_SECRET; });
  }
  std::vector<std::string> allowedKeys(const std::vector<std::string>& hostKeys) const;
  void checkNames(const ConfigSection& from, const OptionRules& rules) const;
  void read(const ck_option& row, const ConfigSection& from, const OptionRules& rules);
  std::optional<Entry> given(const ck_option& row, const ConfigSection& from, const OptionRules& rules) const;
  std::optional<Entry> fromSecretFile(const ck_option& row, const ConfigSection& from,
                                      const OptionRules& rules) const;
};

std::vector<std::string> CheckedOptions::Values::allowedKeys(const std::vector<std::string>& hostKeys) const {
  std::set<std::string> keys(hostKeys.begin(), hostKeys.end());
  for (const auto& r : rows) {
    keys.insert(r.name);
    if (r.type == CK_TYPE_SECRET) keys.insert(std::string(r.name) + "_file");
  }
  return {keys.begin(), keys.end()};
}

void CheckedOptions::Values::checkNames(const ConfigSection& from, const OptionRules& rules) const {
  if (rules.unknownKeys == UnknownKeys::Ignore) return;
  const auto allowed = allowedKeys(rules.hostKeys);
  for (const auto& [key, value] : from.values) {
    if (std::binary_search(allowed.begin(), allowed.end(), key)) continue;
    // "rejoin" is nearer to "join", but a new node that has only that key bootstraps a second cluster.
    const bool meansSeeds =
        from.kind == "cluster" && key.find("join") != std::string::npos && !key.starts_with("rejoin");
    const std::string nearest = meansSeeds ? "seeds" : nearestName(key, allowed);
    const std::string what = "unknown key" +
                             (nearest.empty() ? "" : ", did you mean " + inQuotes(nearest) + "?") +
                             "; allowed: " + joined(allowed) + keyHint(key);
    if (mayBeStraySecret(key, value, allowed))
      throw ConfigError(faultText(section, value.origin, kHiddenValue + (": " + what)));
    // A mistyped key is treated like the nearest one, or else like a command, unless it may be a secret's.
    ck_option meant{};
    meant.name = "command";
    meant.type = CK_TYPE_STRING;
    const ck_option* similar = row(nearest);
    if (similar != nullptr) meant = *similar;
    // A service has few secrets, and their keys resemble no others. A key such as check_body is no typo.
    const bool isTypoInService = from.kind == "service" && similar != nullptr && !key.starts_with(nearest);
    const bool mayBeSecret = (hasSecrets() && !isTypoInService) || concernsSecurity(key);
    const std::string cited = mayBeSecret ? "" : citedValue(section, meant, value.text);
    throw ConfigError(
        faultText(section, value.origin, oneLine(key) + cited + ": " + withSyntaxHint(what, value)));
  }
}

std::optional<CheckedOptions::Values::Entry> CheckedOptions::Values::fromSecretFile(
    const ck_option& row, const ConfigSection& from, const OptionRules& rules) const {
  const std::string key = std::string(row.name) + "_file";
  const auto named = from.values.find(key);
  if (row.type != CK_TYPE_SECRET || this->row(key) != nullptr || named == from.values.end())
    return std::nullopt;
  if (from.values.count(row.name) != 0)
    throw configFault(section, key, named->second,
                      "both " + std::string(row.name) + " and " + key + " are set");
  try {
    const auto file = rules.baseFolder / meantPath(named->second, rules.baseFolder);
    return Entry{{readSecretFile(file), 0, {}}, named->second.origin};
  } catch (const std::invalid_argument& e) {
    throw configFault(section, key, named->second,
                      std::string(e.what()) + "; allowed: a file that holds the secret");
  }
}

std::optional<CheckedOptions::Values::Entry> CheckedOptions::Values::given(const ck_option& row,
                                                                           const ConfigSection& from,
                                                                           const OptionRules& rules) const {
  const auto at = from.values.find(row.name);
  if (at == from.values.end()) return fromSecretFile(row, from, rules);
  fromSecretFile(row, from, rules);  // refuses both at once
  // An empty string or list is a value, whose meaning its reader decides.
  const bool empty = row.type != CK_TYPE_STRING && row.type != CK_TYPE_LIST && isEmptyValue(row, at->second);
  if (empty && mayBeEmpty(section, row)) return std::nullopt;
  try {
    if (empty && (row.flags & CK_OPTION_REQUIRED) == 0)
      throw std::invalid_argument("is empty; allowed: " + allowedText(row) +
                                  "; this key protects access or data, so omit it if it is not needed");
    const std::string text = meantTextIn(section.kind, row, at->second, rules.baseFolder);
    return Entry{parseOption(row, text, rules.baseFolder), at->second.origin};
  } catch (const std::invalid_argument& e) {
    const ConfigValue& value = at->second;
    throw ConfigError(
        faultText(section, value.origin,
                  row.name + citedValue(section, row, value.text) + ": " + withSyntaxHint(e.what(), value)));
  }
}

void CheckedOptions::Values::read(const ck_option& row, const ConfigSection& from, const OptionRules& rules) {
  auto entry = given(row, from, rules);
  if (!entry && row.fallback != nullptr)
    entry = Entry{parseOption(row, row.fallback, rules.baseFolder), from.origin};
  if (entry) {
    entries.emplace(row.name, std::move(*entry));
  } else if ((row.flags & CK_OPTION_REQUIRED) != 0) {
    throw ConfigError(faultText(
        section, "",
        "key " + inQuotes(row.name) + " is missing (" + row.help + "); allowed: " + allowedText(row)));
  }
}

OptionRows optionRows(const ck_option* first, std::uint32_t rowSize) {
  OptionRows rows;
  if (first == nullptr) return rows;
  if (rowSize < sizeof(ck_option) || rowSize > 4096 || rowSize % alignof(ck_option) != 0) {
    throw std::invalid_argument("options have rows of " + std::to_string(rowSize) +
                                " bytes, this host knows " + std::to_string(sizeof(ck_option)));
  }
  std::set<std::string> names;
  const auto* at = reinterpret_cast<const std::uint8_t*>(first);
  for (;; at += rowSize) {
    ck_option row;
    std::memcpy(&row, at, sizeof row);
    if (row.name == nullptr) return rows;
    if (rows.size() == kMaxRows) throw std::invalid_argument("options have more than 256 rows");
    checkRow(row);
    if (!names.insert(row.name).second) refuseRow(row, "is given twice");
    rows.push_back(row);
  }
}

OptionRows optionRows(const ck_component& component) {
  return optionRows(component.options, component.option_size);
}

std::string sectionTitle(const ConfigSection& section) {
  return oneLine("[" + section.kind + (section.instance.empty() ? "" : "." + section.instance) + "]");
}

ConfigError configFault(const ConfigSection& section, const std::string& key, const ConfigValue& value,
                        const std::string& what) {
  return ConfigError(faultText(section, value.origin,
                               oneLine(key) + " = " + inQuotes(withoutCredentials(key, value.text)) + ": " +
                                   withSyntaxHint(what, value)));
}

CheckedOptions::CheckedOptions(const ConfigSection& section, OptionRows rows, const OptionRules& rules)
    : values_(std::make_unique<Values>()) {
  values_->rows = std::move(rows);
  values_->section = {section.kind, section.instance, section.origin, {}};
  values_->instance = section.instance.empty() ? section.kind : section.instance;
  values_->dataDir = rules.dataDir;
  values_->checkNames(section, rules);
  for (const auto& row : values_->rows) values_->read(row, section, rules);
}

CheckedOptions::CheckedOptions(OptionRows rows, const std::map<std::string, OptionValue>& values,
                               std::string instance, std::string dataDir)
    : values_(std::make_unique<Values>()) {
  values_->rows = std::move(rows);
  values_->instance = std::move(instance);
  values_->dataDir = std::move(dataDir);
  for (const auto& [name, value] : values) values_->entries.emplace(name, Values::Entry{value, {}});
}

CheckedOptions::CheckedOptions(const CheckedOptions& other)
    : values_(std::make_unique<Values>(*other.values_)) {}
CheckedOptions::CheckedOptions(CheckedOptions&&) noexcept = default;
CheckedOptions& CheckedOptions::operator=(CheckedOptions&&) noexcept = default;
CheckedOptions::~CheckedOptions() = default;

void CheckedOptions::copyValues(const CheckedOptions& other, bool reloadable) {
  for (const auto& row : values_->rows) {
    if (((row.flags & CK_OPTION_RELOADABLE) != 0) != reloadable) continue;
    values_->entries.erase(row.name);
    if (const auto* entry = other.values_->find(row.name)) values_->entries.emplace(row.name, *entry);
  }
}

void CheckedOptions::provide(const std::string& name, std::string text) {
  values_->entries[name].value.text = std::move(text);
}

ck_config CheckedOptions::config() const {
  ck_config out{};
  out.size = sizeof out;
  out.cx = values_.get();
  out.instance = values_->instance.c_str();
  out.data_dir = values_->dataDir.c_str();
  out.str = [](void* cx, const char* name) noexcept -> const char* {
    const auto* entry = static_cast<const Values*>(cx)->find(name);
    return entry != nullptr ? entry->value.text.c_str() : nullptr;
  };
  out.num = [](void* cx, const char* name) noexcept -> std::int64_t {
    const auto* entry = static_cast<const Values*>(cx)->find(name);
    return entry != nullptr ? entry->value.number : 0;
  };
  out.count = [](void* cx, const char* name) noexcept -> std::uint64_t {
    const auto* entry = static_cast<const Values*>(cx)->find(name);
    return entry != nullptr ? entry->value.items.size() : 0;
  };
  out.item = [](void* cx, const char* name, std::uint64_t i) noexcept -> const char* {
    const auto* entry = static_cast<const Values*>(cx)->find(name);
    return entry != nullptr && i < entry->value.items.size() ? entry->value.items[i].c_str() : nullptr;
  };
  return out;
}

bool CheckedOptions::has(std::string_view name) const {
  if (values_->row(name) == nullptr) throw std::logic_error("no option " + inQuotes(name));
  return values_->entries.find(name) != values_->entries.end();
}

const OptionValue& CheckedOptions::value(std::string_view name) const {
  static const OptionValue none;
  return has(name) ? values_->entries.find(name)->second.value : none;
}

const OptionRows& CheckedOptions::rows() const { return values_->rows; }

const std::string& CheckedOptions::text(std::string_view name) const { return value(name).text; }
std::int64_t CheckedOptions::number(std::string_view name) const { return value(name).number; }
Duration CheckedOptions::duration(std::string_view name) const { return Duration(value(name).number); }
bool CheckedOptions::flag(std::string_view name) const { return value(name).number != 0; }
const std::vector<std::string>& CheckedOptions::list(std::string_view name) const {
  return value(name).items;
}

const std::string& CheckedOptions::origin(std::string_view name) const {
  return has(name) ? values_->entries.find(name)->second.origin : values_->section.origin;
}

ConfigError CheckedOptions::fault(std::string_view name, const std::string& what) const {
  const std::string value =
      has(name) ? citedValue(values_->section, *values_->row(name), text(name)) : " (not set)";
  return ConfigError(faultText(values_->section, origin(name),
                               std::string(name) + value + ": " + withSyntaxHint(what, text(name))));
}

}  // namespace clusterkit
