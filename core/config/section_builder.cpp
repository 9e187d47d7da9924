#include "config/section_builder.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "config/settings_schema.hpp"
#include "options/lookalikes.hpp"
#include "options/options.hpp"
#include "options/secrecy.hpp"

namespace clusterkit {
namespace {

bool isKey(std::string_view key) {
  const auto allowed = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_'; };
  return !key.empty() && std::all_of(key.begin(), key.end(), allowed);
}

// Returns the keys that the core knows in a section. Those of plugins are not known yet.
std::vector<std::string> coreKeysOf(const ConfigSection& section) {
  const SectionSchema* schema = findSection(section.kind);
  return schema != nullptr ? keysOf(*schema) : std::vector<std::string>();
}

}  // namespace

void SectionBuilder::fail(std::size_t line, const std::string& what) const {
  throw ConfigError(at(line) + ": " + what);
}

void SectionBuilder::open(const std::string& kind, const std::string& instance, std::size_t line) {
  if (kind.empty()) fail(line, "a section without a name; allowed: [node], [sink.audit] and so on");
  if (const std::string unseen = firstLookalike(kind + instance); !unseen.empty())
    fail(line, "the title of this section has " + unseen);
  for (const auto& section : sections_) {
    if (section.kind == kind && section.instance == instance)
      fail(line, sectionTitle(section) + ": this section is given twice, first at " + section.origin);
  }
  sections_.push_back({kind, instance, at(line), {}});
}

ConfigValue& SectionBuilder::add(const std::string& key, std::string value, std::size_t line,
                                 bool isEvident) {
  if (sections_.empty())
    fail(line, (isEvident ? "key " + inQuotes(key) : "this line") + " comes before the first section");
  ConfigSection& section = sections_.back();
  const auto there = section.values.find(key);
  if (isKey(key) && there == section.values.end())
    return section.values[key] = ConfigValue{std::move(value), at(line)};
  const std::vector<std::string> known = coreKeysOf(section);
  const bool isShown = isEvident || std::ranges::count(known, lowered(key)) > 0;
  const std::string title = sectionTitle(section) + " ";
  const bool hasValue = !isPadding(value.substr(0, value.find_first_of(" \t;#")));
  if (isKey(key))
    fail(line, title + (isShown || hasValue ? key : kHiddenValue) + ": this key is given twice, first at " +
                   there->second.origin + nestingHint(key));
  if (isShown && isKey(lowered(key)))
    fail(line, title + inQuotes(key) + " is not a key, keys are lower-case: " + inQuotes(lowered(key)));
  const std::string nearest = key.empty() ? "" : nearestName(lowered(leadingName(key)), known);
  fail(line, title + (isShown ? inQuotes(key) : "the text before the first =") + " is not a key" +
                 (nearest.empty() ? "" : ", did you mean " + inQuotes(nearest) + "?") +
                 "; allowed: a-z, 0-9 and _" + nestingHint(key) + lookalikeHint(key));
}

std::string SectionBuilder::nestingHint(std::string_view key) const {
  if (sections_.empty() || (sections_.back().kind != "service" && sections_.back().kind != "check"))
    return {};
  if (key.starts_with("meta")) return "; 'meta' is one list, such as: key=value, other=value";
  if (key.starts_with("header")) return "; 'headers' is one list, such as: Name: value, Other: value";
  if (key.starts_with("weight")) return "; the keys for weights are 'weight' and 'warning_weight'";
  if (key.starts_with("check")) return "; a further check is a section 'check' with a name and a 'service'";
  return {};
}

std::vector<ConfigSection> SectionBuilder::finish() {
  if (sections_.empty())
    throw ConfigError(file_ + ": there is no section in it; [node] and [http] are needed");
  return std::move(sections_);
}

}  // namespace clusterkit
