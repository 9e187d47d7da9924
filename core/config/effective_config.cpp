#include "config/effective_config.hpp"

#include <algorithm>
#include <array>
#include <map>

#include "base/blanks.hpp"
#include "base/json_text.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "config/config_warnings.hpp"
#include "config/settings_schema.hpp"
#include "options/lookalikes.hpp"
#include "options/secrecy.hpp"
#include "options/written_value.hpp"

namespace clusterkit {
namespace {

// Returns the values that the readers of the sections derive from other keys.
std::map<std::string, std::string> derivedValues(const Settings& settings) {
  std::map<std::string, std::string> values{
      {"node.name", settings.node.name},
      {"node.data_dir", settings.node.dataDir.string()},
      {"http.advertise", toString(settings.http.advertise.value_or(settings.http.listen))}};
  for (const ServiceSettings& service : settings.services)
    values["service." + service.name + ".address"] =
        service.address.port != 0 ? toString(service.address) : hostOf(service.address) + ":none";
  for (const SinkSettings& sink : settings.sinks) {
    values["sink." + sink.rules.name + ".timeout"] = formatDuration(sink.rules.timeout);
    values["sink." + sink.rules.name + ".concurrency"] = std::to_string(sink.rules.delivery.concurrency);
  }
  return values;
}

bool hasQuotedArgument(std::string_view command) {
  const std::string plain = withPlainSpaces(withoutOuterBlanks(command));
  const std::string arguments = plain.substr(std::min(plain.find_first_of(" \t"), plain.size()));
  return std::ranges::any_of(std::array{"\"", "'", "\u201C", "\u2018"},
                             [&](const char* quote) { return arguments.contains(quote); });
}

// Names a character that the value keeps, although it looks like another one or like nothing.
std::string doubtAboutCharacters(const std::string& kind, const ck_option& row, const OptionValue& value) {
  const std::string_view key = row.name;
  const bool isForDisplay =
      key == "check_name" || key.ends_with("notes") || (key == "name" && (kind == "node" || kind == "check"));
  if (isForDisplay) return {};
  std::vector<std::string> parts = row.type == CK_TYPE_LIST ? value.items : std::vector{value.text};
  if (key == "headers" || key == "check_command") parts = {withPlainSpaces(value.text)};
  if (key == "subjects") parts = splitWithoutBlanks(value.text, ',');
  for (const std::string& part : parts) {
    const std::string kept = key == "meta" ? splitWithoutBlanks(part, '=').front() : part;
    if (const std::string unseen = firstLookalike(kept); !unseen.empty())
      return "the value has " + unseen + "; type it again if that is not meant";
    const bool isUnparsedList = key == "headers" || key == "subjects";
    if (!isUnparsedList && (kept.contains("\u201C") || kept.contains("\u201D")))
      return "curly quotes are part of this text; remove or replace them if they are not meant";
  }
  return {};
}

// Recognizes "a; b" among tags, and "a=1 b=2" in meta. A tag with = may be a proxy's rule, which has spaces.
bool joinsItemsWithoutComma(std::string_view key, const std::string& list) {
  if (list.contains('"') || list.contains("\u201C")) return false;
  return std::ranges::any_of(splitWithoutBlanks(list, ','), [key](const std::string& item) {
    const std::size_t equals = item.find('=');
    if (equals == item.npos) return key == "tags" && item.find_first_of("; ") != item.npos;
    const std::string_view value = withoutOuterBlanks(std::string_view(item).substr(equals + 1));
    return key == "meta" && value.find('=', value.find_first_of("; ")) != value.npos;
  });
}

std::string doubtAboutItems(const std::string& name, const ck_option& row, const OptionValue& value) {
  const auto isNoHost = [](const std::string& item) { return !parseAddress(item + ":1"); };
  if (name == "http.allowed_hosts" && std::ranges::any_of(value.items, isNoHost))
    return "an item is not a host name, so it matches no request; write names without a scheme, port or *, "
           "and separate them with commas";
  if (name.starts_with("service.") && joinsItemsWithoutComma(row.name, value.text))
    return "only a comma separates items; if this is one item, put it in double quotes";
  return {};
}

std::string doubtAboutKey(const std::string& name, const ck_option& row, const ConfigValue& value) {
  const bool isAllowList =
      name == "http.allowed_hosts" || name == "plugins.allow" || name == "checks.targets";
  if (isAllowList && !value.overrides.empty() && isEmptyValue(row, value))
    return "this empty list lifts the restriction from " + value.overrides + "; omit the key to keep it";
  if ((name == "cluster.seeds" || name == "cluster.rejoin") && !value.overrides.empty() &&
      isEmptyValue(row, value))
    return "this empty list replaces the one from " + value.overrides +
           ", so a node without data bootstraps a new cluster";
  if ((name.starts_with("service.") || name.starts_with("check.")) && name.ends_with(".check_command") &&
      hasQuotedArgument(value.text))
    return "the command is split at every space, and the program receives the quotes; put a command that "
           "needs quoting into a script";
  return value.source == ValueSource::Derived ? "" : doubtAbout(row, value);
}

bool hasTransportAddress(const Settings& settings, const ServiceSettings& service) {
  const auto given = settings.transport.values.find("listen");
  const auto listen =
      given != settings.transport.values.end() ? parseAddress(given->second.text) : std::nullopt;
  const Address& address = service.address;
  if (!listen || listen->port != address.port) return false;
  return address.host == listen->host ||
         address.host == settings.http.advertise.value_or(settings.http.listen).host ||
         (address.isLoopback() && listen->isWildcard()) ||
         (address.host == "localhost" && listen->isLoopback());
}

void noteTransportPort(const Settings& settings, std::vector<EffectiveKey>& keys) {
  for (const ServiceSettings& service : settings.services) {
    if (!hasTransportAddress(settings, service)) continue;
    std::ranges::find(keys, "service." + service.name + ".address", &EffectiveKey::name)->doubt =
        "the node's transport has this port, so the service cannot listen there; set transport.listen to "
        "another port";
  }
}

class KeyCollector {
 public:
  explicit KeyCollector(const Settings& settings) : derived_(derivedValues(settings)) {}

  void add(const ConfigSection& section, const CheckedOptions& options) {
    const std::string prefix = section.kind + "." + (section.instance.empty() ? "" : section.instance + ".");
    for (const ck_option& row : options.rows()) {
      const std::string name = prefix + row.name;
      const auto derived = derived_.find(name);
      if (derived == derived_.end() && !options.has(row.name)) continue;
      const std::string& text = derived != derived_.end() ? derived->second : options.text(row.name);
      const auto given = section.values.find(row.name);
      const bool written = given != section.values.end();
      const bool isSet = written || section.values.contains(std::string(row.name) + "_file");
      const auto visible = visibleValue(section.kind, row, text);
      const bool hidden = !visible;
      EffectiveKey& key = keys.emplace_back();
      key.name = name;
      key.value = visible.value_or(kHiddenValue);
      key.origin = isSet && hidden ? options.origin(row.name) : written ? given->second.origin : "default";
      key.quoted = key.origin + ": " + sectionTitle(section) + " " + row.name +
                   (hidden ? "" : " = " + inQuotes(key.value));
      if (written) key.doubt = doubtAboutKey(name, row, given->second);
      if (written && key.doubt.empty())
        key.doubt = doubtAboutCharacters(section.kind, row, options.value(row.name));
      if (written && key.doubt.empty()) key.doubt = doubtAboutItems(name, row, options.value(row.name));
    }
  }

  std::vector<EffectiveKey> keys;

 private:
  const std::map<std::string, std::string> derived_;
};

std::vector<ConfigSection> sectionsOfKind(const Settings& settings, const SectionSchema& schema) {
  std::vector<ConfigSection> found;
  for (const ConfigSection& section : settings.sections)
    if (section.kind == schema.kind) found.push_back(section);
  if (found.empty() && !schema.named) found.push_back({schema.kind, "", settings.folders.origin, {}});
  return found;
}

}  // namespace

std::vector<EffectiveKey> effectiveConfig(const Settings& settings, const ChosenPlugins* plugins) {
  KeyCollector all(settings);
  std::size_t nextSink = 0;
  for (const SectionSchema& schema : settingsSchema()) {
    for (const ConfigSection& section : sectionsOfKind(settings, schema)) {
      all.add(section, coreOptions(settings, section));
      if (plugins == nullptr || schema.kind != "sink") continue;
      const CheckedOptions& options = plugins->sinks.at(nextSink++).options;
      const std::string subjects = "sink." + section.instance + ".subjects";
      if (pluginOwnsSubjects(options.rows()))
        std::erase_if(all.keys, [&subjects](const EffectiveKey& key) { return key.name == subjects; });
      all.add(section, options);
    }
    if (plugins == nullptr || schema.kind != "plugins") continue;
    all.add(settings.consensus, plugins->consensus.options);
    all.add(settings.transport, plugins->transport.options);
    all.add(settings.store, plugins->store.options);
  }
  noteTransportPort(settings, all.keys);
  return std::move(all.keys);
}

void logDoubts(const Settings& settings, const ChosenPlugins* plugins, Log& log) {
  for (const std::string& file : settings.emptyFiles) log.warn("config_file_empty", {{"file", file}});
  for (const EffectiveKey& key : effectiveConfig(settings, plugins))
    if (!key.doubt.empty()) log.warn("taken_as_written", {{"value", key.quoted}, {"reason", key.doubt}});
  for (const ConfigWarning& warning : configWarnings(settings))
    log.warn("config_warning", {{"setting", warning.setting}, {"reason", warning.reason}});
}

std::string effectiveConfigText(const std::vector<EffectiveKey>& keys) {
  constexpr std::size_t kOriginColumn = 48;
  std::string text;
  for (const EffectiveKey& key : keys) {
    std::string line = key.name + " = " + oneLine(key.value);
    line.resize(std::max(line.size(), kOriginColumn), ' ');
    text += line + "  # " + key.origin + "\n";
  }
  return text;
}

std::string effectiveConfigJson(const std::vector<EffectiveKey>& keys) {
  JsonText json;
  json.beginObject().key("keys").beginArray();
  for (const EffectiveKey& key : keys)
    json.beginObject()
        .field("key", key.name)
        .field("value", key.value)
        .field("origin", key.origin)
        .endObject();
  return json.endArray().endObject().take() + "\n";
}

}  // namespace clusterkit
