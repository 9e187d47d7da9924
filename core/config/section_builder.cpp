#include "config/section_builder.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "options/options.hpp"
#include "options/secrecy.hpp"

namespace clusterkit {
namespace {

bool isKey(std::string_view key) {
  const auto allowed = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_'; };
  return !key.empty() && std::all_of(key.begin(), key.end(), allowed);
}

}  // namespace

void SectionBuilder::fail(std::size_t line, const std::string& what) const {
  throw ConfigError(at(line) + ": " + what);
}

void SectionBuilder::open(const std::string& kind, const std::string& instance, std::size_t line) {
  if (kind.empty()) fail(line, "a section without a name; allowed: [node], [sink.audit] and so on");
  for (const auto& section : sections_) {
    if (section.kind == kind && section.instance == instance)
      fail(line, sectionTitle(section) + ": this section is given twice, first at " + section.origin);
  }
  sections_.push_back({kind, instance, at(line), {}});
}

ConfigValue& SectionBuilder::add(const std::string& key, std::string value, std::size_t line) {
  if (sections_.empty()) fail(line, "key " + citedKey(key) + " comes before the first section");
  ConfigSection& section = sections_.back();
  if (!isKey(key)) {
    const bool caseOnly = isKey(lowered(key));
    fail(line, sectionTitle(section) + " " + citedKey(key) + " is not a key" +
                   (caseOnly ? ", keys are lower-case: " + citedKey(lowered(key))
                             : "; allowed: a-z, 0-9 and _" + nestingHint(key)));
  }
  const auto [there, isNew] = section.values.try_emplace(key, ConfigValue{std::move(value), at(line)});
  if (!isNew)
    fail(line, sectionTitle(section) + " " + key + ": this key is given twice, first at " +
                   there->second.origin + nestingHint(key));
  return there->second;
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
