#include "config/effective_config.hpp"

#include <algorithm>
#include <map>

#include "base/json_text.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "config/config_warnings.hpp"
#include "config/settings_schema.hpp"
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
  return command.find_first_of("\"'", command.find_first_of(" \t")) != command.npos;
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
