#include "config/load_settings.hpp"

#include <cstdint>
#include <utility>

#include "base/text.hpp"
#include "config/config_overrides.hpp"
#include "config/plugin_lookup.hpp"

namespace clusterkit {

namespace {

struct Gathered : ConfigFiles {
  SettingsFolders folders;
  std::vector<std::string> ignoredVariables;
  std::vector<KeyOverride> assignments = {};
};

Gathered gather(const ConfigSources& sources) {
  Gathered out{readConfigFiles(sources.files),
               {sources.workingFolder, sources.workingFolder, "no configuration file"},
               {}};
  if (!sources.files.empty()) {
    const std::filesystem::path first = (sources.workingFolder / sources.files.front()).lexically_normal();
    out.folders.base = std::filesystem::is_directory(first) ? first : first.parent_path();
    out.folders.origin = oneLine(sources.files.front().string());
  }
  out.assignments = parseAssignments(sources.assignments, sources.assignmentOrigin);
  return out;
}

Gathered merged(Gathered given, const Environment& environment) {
  for (const ConfigSection& section : std::exchange(given.sections, {}))
    mergeSection(given.sections, section);
  declareSections(given.sections, given.assignments);
  given.ignoredVariables = applyEnvironment(given.sections, environment);
  applyAssignments(given.sections, given.assignments);
  return given;
}

// Scope says which sections are needed. The plugins can be listed on a machine that lacks a selected address.
enum class Scope : std::uint8_t { Plugins, All };

Gathered expanded(Gathered given, const Variables& variables, Scope scope) {
  for (ConfigSection& section : given.sections)
    if (scope == Scope::All || section.kind == "plugins") variables.finish(section, given.folders.base);
  return given;
}

// Titles are converted before the merge, so that precedence does not depend on their spelling.
Gathered mergedWithPluginIds(const ConfigSources& sources, Gathered written, AddressChoice& addresses,
                             Scope scope) {
  Variables variables(sources.environment, sources.machine, addresses);
  for (ConfigSection& section : written.sections) variables.expandFromFile(section);
  PluginIds ids([&] {
    const Gathered plugins = expanded(merged(written, sources.environment), variables, Scope::Plugins);
    return findPlugins(sources.pluginPath, readPluginSettings(plugins.sections, written.folders));
  });
  Gathered given = written;
  for (ConfigSection& section : given.sections) ids.convertTitle(section.kind, section.instance);
  for (KeyOverride& assignment : given.assignments) ids.convertTitle(assignment.kind, assignment.instance);
  given = expanded(merged(std::move(given), sources.environment), variables, scope);
  for (ConfigSection& section : given.sections) ids.convertValues(section);
  return given;
}

}  // namespace

LoadedSettings loadSettings(const ConfigSources& sources) {
  const Gathered written = gather(sources);
  AddressChoice addresses(sources.machine);
  Gathered given = mergedWithPluginIds(sources, written, addresses, Scope::All);
  if (given.sections.empty() && !sources.files.empty())
    throw ConfigError(given.folders.origin +
                      ": no section was found; a directory needs files named *.ini, *.xml or *.conf");
  if (given.sections.empty())
    throw ConfigError(
        "no configuration: use --config FILE, --set node.id=NAME, or environment variables such as "
        "CLUSTERKIT_NODE_ID; see --help");
  if (addresses.wasUsed()) {
    const auto [node, cluster] = readNodeAndCluster(given.sections, given.folders);
    addresses.consider(node.dataDir, cluster.seeds);
    given = mergedWithPluginIds(sources, written, addresses, Scope::All);
  }
  Settings settings = readSettings(given.sections, given.folders);
  settings.keptAddresses = addresses.toKeep();
  settings.filesWithSections = std::move(given.withSections);
  settings.emptyFiles = std::move(given.empty);
  return {std::move(settings), std::move(given.ignoredVariables)};
}

PluginSettings loadPluginSettings(const ConfigSources& sources) {
  AddressChoice addresses(sources.machine);
  const Gathered given = mergedWithPluginIds(sources, gather(sources), addresses, Scope::Plugins);
  return readPluginSettings(given.sections, given.folders);
}

}  // namespace clusterkit
