#include "config/settings.hpp"

#include <set>

#include "base/text.hpp"
#include "config/config_overrides.hpp"
#include "config/node_secrets.hpp"
#include "config/sections/keys.hpp"
#include "config/settings_schema.hpp"
#include "services/spec/check_limits.hpp"

namespace clusterkit {
namespace {

bool isServiceOrCheck(const ConfigSection& section) {
  return section.kind == "service" || section.kind == "check";
}

// `at` is the start of the error.
void checkServiceTitle(const ConfigSection& section, const std::string& at) {
  const std::string& name = section.instance;
  if (isCheckWord(name)) return;
  const bool isService = section.kind == "service";
  const char* hint = isService ? "; the keys 'name' and 'id' take any text" : "; the key 'id' takes any text";
  if (name.empty()) hint = isService ? "" : "; did you mean [checks]?";
  if (isService && name.find(".check") != name.npos) hint = "; a further check is a [check.NAME] section";
  if (name.ends_with(".meta")) hint = "; write meta = key=value, other=value";
  if (name.ends_with(".headers")) hint = "; write headers = Name: value, Other: value";
  throw ConfigError(at + (name.empty() ? "this section needs a name" : "invalid name") + "; allowed: " +
                    section.kind + ".NAME with a NAME of 1 to 128 letters, digits, '-' and '_'" + hint);
}

// A variable does not tell [service.a-b] from [service.a_b] or [service.A-B].
void checkVariablesAreUnambiguous(const ConfigSection& section, const std::vector<ConfigSection>& sections) {
  for (const auto& [key, value] : section.values) {
    const std::string variable = environmentName(section.kind, section.instance, key);
    if (value.origin != originOfVariable(variable)) continue;
    for (const ConfigSection& other : sections)
      if (&other != &section && environmentName(other.kind, other.instance, key) == variable)
        throw ConfigError(value.origin + ": this variable may mean " + sectionTitle(section) + " or " +
                          sectionTitle(other) + "; allowed: --set, or section names that differ more");
  }
}

// A section's place in the configuration: kind known, named where it must be and only there.
const SectionSchema& schemaOf(const ConfigSection& section) {
  const SectionSchema* schema = findSection(section.kind);
  const std::string at = section.origin + ": " + sectionTitle(section) + ": ";
  if (schema == nullptr) {
    std::vector<std::string> kinds;
    for (const auto& known : settingsSchema()) kinds.push_back(known.kind);
    const std::string nearest = nearestName(section.kind, kinds);
    throw ConfigError(at + "unknown section" +
                      (nearest.empty() ? "" : ", did you mean " + inQuotes(nearest) + "?") +
                      "; allowed: " + joined(sectionKinds()));
  }
  if (isServiceOrCheck(section)) {
    checkServiceTitle(section, at);
  } else if (schema->named && !isInstanceName(section.instance)) {
    throw ConfigError(at + (section.instance.empty() ? "this section needs a name" : "invalid name") +
                      "; allowed: " + section.kind + "." +
                      "NAME with a NAME of 1 to 32 lower-case letters, digits and '-'");
  }
  if (!schema->named && !section.instance.empty() && schema->owner != SectionOwner::Plugin)
    throw ConfigError(at + "this section has no name; allowed: [" + section.kind + "]");
  return *schema;
}

CheckedOptions checked(const ConfigSection& section, const std::filesystem::path& baseFolder) {
  const SectionSchema& schema = schemaOf(section);
  OptionRules rules;
  rules.baseFolder = baseFolder;
  rules.unknownKeys = schema.owner == SectionOwner::Core ? UnknownKeys::Refuse : UnknownKeys::Ignore;
  return CheckedOptions(section, schema.rows, rules);
}

// Removes the core's keys whose empty value stands for the default, so that they do not count as given.
std::vector<ConfigSection> withoutEmptyKeys(std::vector<ConfigSection> sections) {
  for (ConfigSection& section : sections) {
    for (const ck_option& row : schemaOf(section).rows) {
      const auto given = section.values.find(row.name);
      const bool emptyIsValue =
          row.type == CK_TYPE_LIST || (row.fallback != nullptr && *row.fallback == '\0');
      if (given == section.values.end() || emptyIsValue || !isEmptyValue(row, given->second) ||
          !mayBeEmpty(section, row))
        continue;
      // It could mean the default or the earlier value, and the default may lift a limit.
      if (row.type != CK_TYPE_STRING && !given->second.overrides.empty())
        throw configFault(
            section, row.name, given->second,
            "is empty, but " + given->second.overrides + " sets it; allowed: a value, or omitting the key");
      section.values.erase(given);
    }
  }
  return sections;
}

class SettingsReader {
 public:
  SettingsReader(const std::vector<ConfigSection>& sections, const SettingsFolders& folders)
      : sections_(withoutEmptyKeys(sections)), folders_(folders) {}

  Settings read() {
    checkSections();
    settings_.sections = sections_;
    settings_.folders = folders_;
    settings_.node = readNode(options("node"), folders_);
    settings_.http = readHttp(options("http"));
    settings_.cluster = readCluster(options("cluster"));
    settings_.cluster.secrets = loadNodeSecrets(options("cluster"), settings_.node.dataDir);
    settings_.plugins = plugins();
    settings_.health = readHealth(options("health"));
    settings_.rebalance = readRebalance(section("rebalance"), options("rebalance"));
    settings_.events = readEvents(options("events"));
    settings_.log = readLog(options("log"));
    for (const char* kind : {"cluster", "events", "plugins", "rebalance"})
      for (const auto& [key, value] : section(kind).values) settings_.given.insert(kind + ("." + key));
    settings_.consensus = sectionOfPlugin("consensus", settings_.plugins.consensus);
    settings_.transport = sectionOfPlugin("transport", settings_.plugins.transport);
    settings_.store = sectionOfPlugin("store", settings_.plugins.store);
    settings_.checks = readChecks(options("checks"));
    settings_.consul = readConsul(options("consul"), settings_.http);
    settings_.dns = readDns(options("dns"));
    const std::string host = settings_.http.advertise.value_or(settings_.http.listen).host;
    for (const auto& s : sections_) {
      if (s.kind == "sink") settings_.sinks.push_back(readSink(check(s), s));
      if (isServiceOrCheck(s)) settings_.serviceSections.push_back({s, check(s)});
    }
    settings_.services = readServices(settings_.serviceSections, settings_.checks, host, folders_.base);
    checkCopyHooks(settings_.sinks);
    return std::move(settings_);
  }

  PluginSettings readPluginsOnly() const {
    checkSections();
    return plugins();
  }

  std::pair<NodeSettings, ClusterSettings> readNodeAndCluster() const {
    checkSections();
    return {readNode(options("node"), folders_), readCluster(options("cluster"))};
  }

 private:
  PluginSettings plugins() const {
    SettingsFolders folders = folders_;
    if (const std::string directory = section("plugins").values["path"].directory; !directory.empty())
      folders.base = directory;
    return readPlugins(options("plugins"), folders);
  }

  void checkSections() const {
    std::set<std::pair<std::string, std::string>> seen;
    for (const auto& section : sections_) {
      schemaOf(section);
      if (!seen.emplace(section.kind, section.instance).second)
        throw ConfigError(section.origin + ": " + sectionTitle(section) + ": this section is given twice");
      if (isServiceOrCheck(section)) checkVariablesAreUnambiguous(section, sections_);
    }
  }

  // As given, or empty with the file's name as its origin.
  ConfigSection section(const std::string& kind) const {
    for (const auto& given : sections_)
      if (given.kind == kind && given.instance.empty()) return given;
    return {kind, "", folders_.origin, {}};
  }

  ConfigSection sectionOfPlugin(const std::string& kind, const std::string& id) const {
    ConfigSection merged = section(kind);
    addPluginSection(merged, sections_, id);
    return merged;
  }

  CheckedOptions check(const ConfigSection& section) const { return checked(section, folders_.base); }

  CheckedOptions options(const std::string& kind) const { return check(section(kind)); }

  const std::vector<ConfigSection> sections_;
  const SettingsFolders& folders_;
  Settings settings_;
};

}  // namespace

Settings readSettings(const std::vector<ConfigSection>& sections, const SettingsFolders& folders) {
  return SettingsReader(sections, folders).read();
}

PluginSettings readPluginSettings(const std::vector<ConfigSection>& sections,
                                  const SettingsFolders& folders) {
  return SettingsReader(sections, folders).readPluginsOnly();
}

std::pair<NodeSettings, ClusterSettings> readNodeAndCluster(const std::vector<ConfigSection>& sections,
                                                            const SettingsFolders& folders) {
  return SettingsReader(sections, folders).readNodeAndCluster();
}

CheckedOptions coreOptions(const Settings& settings, const ConfigSection& section) {
  for (const CheckedSection& read : settings.serviceSections)
    if (read.section.kind == section.kind && read.section.instance == section.instance) return read.options;
  return checked(section, settings.folders.base);
}

CheckedOptions pluginOptions(const Settings& settings, const ConfigSection& section,
                             const ck_component& component) {
  OptionRules rules;
  rules.baseFolder = settings.folders.base;
  rules.dataDir = settings.node.dataDir.string();
  if (const SectionSchema* schema = findSection(section.kind)) rules.hostKeys = keysOf(*schema);
  return CheckedOptions(section, optionRows(component), rules);
}

void addPluginSection(ConfigSection& section, const std::vector<ConfigSection>& sections,
                      const std::string& id) {
  for (const ConfigSection& own : sections) {
    if (own.kind != section.kind || own.instance != id) continue;
    section.origin = own.origin;
    for (const auto& [key, value] : own.values) section.values[key] = value;
  }
}

}  // namespace clusterkit
