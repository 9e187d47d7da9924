#include "config/config_overrides.hpp"

#include <algorithm>
#include <optional>
#include <set>

#include "base/blanks.hpp"
#include "base/command_variables.hpp"
#include "base/text.hpp"
#include "config/settings_schema.hpp"
#include "options/lookalikes.hpp"
#include "options/options.hpp"
#include "options/secrecy.hpp"

namespace clusterkit {
namespace {

constexpr std::string_view kPrefix = "CLUSTERKIT_";

std::string upper(std::string_view text) {
  std::string out(text);
  for (char& c : out) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
    if (c == '-') c = '_';
  }
  return out;
}

ConfigSection& sectionOf(std::vector<ConfigSection>& sections, const std::string& kind,
                         const std::string& instance, const std::string& origin) {
  for (auto& section : sections)
    if (section.kind == kind && section.instance == instance) return section;
  sections.push_back({kind, instance, origin, {}});
  return sections.back();
}

bool isOfTheCommand(std::string_view name) {
  const auto& all = variables::kOfTheCommand;
  return std::find(all.begin(), all.end(), name) != all.end();
}

// What orchestrators put into every process for a network service whose name starts with "clusterkit".
bool isServiceLink(std::string_view name, std::string_view value) {
  if (name.ends_with("_SERVICE_HOST") || name.ends_with("_SERVICE_PORT") ||
      name.find("_SERVICE_PORT_") != std::string_view::npos)
    return true;
  const bool port = name.ends_with("_PORT") || name.find("_PORT_") != std::string_view::npos;
  return port && (value.starts_with("tcp://") || value.starts_with("udp://") ||
                  name.find("_TCP") != std::string_view::npos || name.find("_UDP") != std::string_view::npos);
}

// The part of a variable's name behind CLUSTERKIT_, taken apart.
struct Target {
  const SectionSchema* schema;
  std::string instance;
  std::string key;
};

// `rest` without "WORD_" in front; nothing if it does not start so.
std::optional<std::string_view> behind(std::string_view rest, const std::string& word) {
  if (!rest.starts_with(word + "_") || rest.size() == word.size() + 1) return std::nullopt;
  return rest.substr(word.size() + 1);
}

std::optional<Target> namedTarget(const SectionSchema& schema, std::string_view rest,
                                  const std::vector<ConfigSection>& sections) {
  std::optional<Target> best;
  for (const auto& section : sections) {
    if (section.kind != schema.kind || section.instance.empty()) continue;
    auto key = behind(rest, upper(section.instance));
    if (!key && schema.owner == SectionOwner::Plugin)  // [store.sqlite] is also [store.store-sqlite].
      key = behind(rest, upper(section.kind + "-" + section.instance));
    if (key && (!best || section.instance.size() > best->instance.size()))
      best = Target{&schema, section.instance, lowered(*key)};
  }
  return best;
}

std::string requiredKey(const SectionSchema& schema) {
  for (const auto& row : schema.rows)
    if ((row.flags & CK_OPTION_REQUIRED) != 0) return row.name;
  return {};
}

[[noreturn]] void refuseUndeclared(const std::string& name, const SectionSchema& schema,
                                   const std::vector<ConfigSection>& sections) {
  std::vector<std::string> declared;
  for (const auto& section : sections)
    if (section.kind == schema.kind) declared.push_back("[" + schema.kind + "." + section.instance + "]");
  throw ConfigError("environment " + oneLine(name) + ": no such [" + schema.kind +
                    ".NAME]; declared: " + joined(declared) + "; to declare one, set " +
                    environmentName(schema.kind, "NAME", requiredKey(schema)));
}

// Nothing for a variable that names no section of ours.
std::optional<Target> targetOf(const std::string& name, const std::string& value,
                               const std::vector<ConfigSection>& sections) {
  const std::string_view rest = std::string_view(name).substr(kPrefix.size());
  for (const auto& schema : settingsSchema()) {
    const auto inner = behind(rest, upper(schema.kind));
    if (!inner) continue;
    auto target = namedTarget(schema, *inner, sections);
    if (!target && !schema.named) target = Target{&schema, "", lowered(*inner)};
    const auto keys = keysOf(schema);
    const bool known = target && std::find(keys.begin(), keys.end(), target->key) != keys.end();
    if (!known && isServiceLink(name, value)) return std::nullopt;
    // A configuration without [check.NAME] sections may have unrelated variables with this prefix.
    if (!target && schema.kind == "check" && std::ranges::count(sections, "check", &ConfigSection::kind) == 0)
      return std::nullopt;
    if (!target) refuseUndeclared(name, schema, sections);
    return target;
  }
  return std::nullopt;
}

// "audit-log" of SINK_AUDIT_LOG_PLUGIN: the key that every sink needs makes the section, unless the variable
// belongs to one that is there.
std::optional<ConfigSection> sectionMadeBy(const std::string& name, const std::string& value,
                                           const std::vector<ConfigSection>& sections,
                                           const Environment& environment) {
  if (!name.starts_with(kPrefix) || isServiceLink(name, value)) return std::nullopt;
  const std::string_view rest = std::string_view(name).substr(kPrefix.size());
  for (const auto& schema : settingsSchema()) {
    const auto inner = behind(rest, upper(schema.kind));
    if (!inner || !schema.named || namedTarget(schema, *inner, sections)) continue;
    const std::string ending = "_" + upper(requiredKey(schema));
    if (!inner->ends_with(ending)) continue;
    std::string instance = lowered(inner->substr(0, inner->size() - ending.size()));
    std::replace(instance.begin(), instance.end(), '_', '-');
    // An unrelated variable may have the prefix and the ending of a check's, so a check needs a second one.
    if (schema.kind == "check" && !environment.contains(environmentName(schema.kind, instance, "check")))
      continue;
    return ConfigSection{schema.kind, instance, originOfVariable(name), {}};
  }
  return std::nullopt;
}

// Returns what may be shown of a malformed assignment, which may be a secret or contain one.
std::string citedName(std::string_view text) {
  const std::string_view name = leadingName(text), rest = text.substr(name.size());
  const bool hasValue = rest.starts_with('=') && !isPadding(rest);
  const bool hasSection = findSection(std::string(name.substr(0, name.find('.')))) != nullptr;
  return hasValue || hasSection ? inQuotes(name) : kHiddenValue;
}

KeyOverride parseAssignment(const std::string& text, const std::string& origin) {
  const std::size_t equals = text.find('=');
  const std::string name = withPlainSpaces(withoutLeadingBlanks(text.substr(0, equals)));
  const std::size_t first = name.find('.');
  const std::size_t last = name.rfind('.');
  const std::string where = origin + " " + citedName(withoutLeadingBlanks(text));
  const std::string flag = origin.starts_with("--") ? origin + " " : "";
  if (equals == std::string::npos || first == std::string::npos || first == 0 || last + 1 == name.size() ||
      name.find_first_of(": \t", last) != std::string::npos)
    throw ConfigError(where + ": allowed: " + flag + "section.key=value or " + flag + "sink.NAME.key=value" +
                      lookalikeHint(name));
  KeyOverride out{name.substr(0, first), "", name.substr(last + 1), text.substr(equals + 1), origin};
  if (last > first) out.instance = name.substr(first + 1, last - first - 1);
  return out;
}

}  // namespace

std::string environmentName(std::string_view kind, std::string_view instance, std::string_view key) {
  return std::string(kPrefix) + upper(kind) + "_" + (instance.empty() ? "" : upper(instance) + "_") +
         upper(key);
}

std::vector<KeyOverride> parseAssignments(std::span<const std::string> texts, const std::string& origin) {
  std::vector<KeyOverride> out;
  std::set<std::string> seen;
  for (const auto& text : texts) {
    const KeyOverride& given = out.emplace_back(parseAssignment(text, origin));
    if (!seen.insert(given.kind + "." + given.instance + "." + given.key).second)
      throw ConfigError(origin + " " + inQuotes(text.substr(0, text.find('='))) +
                        ": this key is given twice");
  }
  return out;
}

void declareSections(std::vector<ConfigSection>& sections, std::span<const KeyOverride> assignments) {
  for (const auto& assignment : assignments)
    sectionOf(sections, assignment.kind, assignment.instance, assignment.origin);
}

void applyAssignments(std::vector<ConfigSection>& sections, std::span<const KeyOverride> assignments) {
  for (const auto& assignment : assignments) {
    auto& section = sectionOf(sections, assignment.kind, assignment.instance, assignment.origin);
    section.set(assignment.key, {assignment.value, assignment.origin});
  }
}

std::vector<std::string> applyEnvironment(std::vector<ConfigSection>& sections,
                                          const Environment& environment) {
  std::vector<ConfigSection> made;
  for (const auto& [name, value] : environment)
    if (auto section = sectionMadeBy(name, value, sections, environment)) made.push_back(std::move(*section));
  sections.insert(sections.end(), made.begin(), made.end());

  std::vector<std::string> ignored;
  for (const auto& [name, value] : environment) {
    if (!name.starts_with(kPrefix) || isOfTheCommand(name)) continue;
    const auto target = targetOf(name, value, sections);
    if (!target) {
      ignored.push_back(name);
      continue;
    }
    const std::string origin = originOfVariable(name);
    sectionOf(sections, target->schema->kind, target->instance, origin)
        .set(target->key, {.text = value, .origin = origin, .source = ValueSource::Environment});
  }
  return ignored;
}

}  // namespace clusterkit
