#include "config/load_settings.hpp"

#include "base/text.hpp"
#include "config/config_overrides.hpp"

namespace clusterkit {

namespace {

struct Gathered : ConfigFiles {
  SettingsFolders folders;
  std::vector<std::string> ignoredVariables;
};

Gathered gather(const ConfigSources& sources) {
  Gathered out{{}, {sources.workingFolder, sources.workingFolder, "no configuration file"}, {}};
  if (!sources.files.empty()) {
    static_cast<ConfigFiles&>(out) = readConfigFiles(sources.files, sources.environment);
    const std::filesystem::path first = (sources.workingFolder / sources.files.front()).lexically_normal();
    out.folders.base = std::filesystem::is_directory(first) ? first : first.parent_path();
    out.folders.origin = oneLine(sources.files.front().string());
  }
  const auto assignments = parseAssignments(sources.assignments, sources.assignmentOrigin);
  declareSections(out.sections, assignments);
  out.ignoredVariables = applyEnvironment(out.sections, sources.environment);
  applyAssignments(out.sections, assignments);
  return out;
}

}  // namespace

LoadedSettings loadSettings(const ConfigSources& sources) {
  Gathered given = gather(sources);
  if (given.sections.empty() && !sources.files.empty())
    throw ConfigError(given.folders.origin +
                      ": no section was found; a directory needs files named *.ini, *.xml or *.conf");
  if (given.sections.empty())
    throw ConfigError(
        "no configuration: use --config FILE, --set node.id=NAME, or environment variables such as "
        "CLUSTERKIT_NODE_ID; see --help");
  Settings settings = readSettings(given.sections, given.folders);
  settings.filesWithSections = std::move(given.withSections);
  settings.emptyFiles = std::move(given.empty);
  return {std::move(settings), std::move(given.ignoredVariables)};
}

PluginSettings loadPluginSettings(const ConfigSources& sources) {
  const Gathered given = gather(sources);
  return readPluginSettings(given.sections, given.folders);
}

}  // namespace clusterkit
