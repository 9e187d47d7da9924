#include "config/load_settings.hpp"

#include "base/text.hpp"
#include "config/config_overrides.hpp"
#include "config/settings_schema.hpp"
#include "options/written_value.hpp"

namespace clusterkit {

namespace {

struct Gathered {
  std::vector<ConfigSection> sections;
  SettingsFolders folders;
  std::vector<std::string> ignoredVariables;
};

Gathered gather(const ConfigSources& sources) {
  Gathered out{{}, {sources.workingFolder, sources.workingFolder, "no configuration file"}, {}};
  if (sources.file) {
    out.sections = readConfigFile(*sources.file, sources.environment);
    out.folders.base = (sources.workingFolder / *sources.file).lexically_normal().parent_path();
    out.folders.origin = oneLine(sources.file->string());
  }
  const auto assignments = parseAssignments(sources.assignments);
  declareSections(out.sections, assignments);
  out.ignoredVariables = applyEnvironment(out.sections, sources.environment);
  applyAssignments(out.sections, assignments);
  return out;
}

std::vector<std::string> doubtfulTexts(const std::vector<ConfigSection>& sections) {
  std::vector<std::string> out;
  for (const ConfigSection& section : sections) {
    for (const ck_option& row : findSection(section.kind)->rows) {
      const auto value = section.values.find(row.name);
      if (value == section.values.end() || !keepsDecoration(row, value->second)) continue;
      out.push_back(value->second.origin + ": " + sectionTitle(section) + " " + row.name + " = " +
                    inQuotes(value->second.text));
    }
  }
  return out;
}

}  // namespace

LoadedSettings loadSettings(const ConfigSources& sources) {
  Gathered given = gather(sources);
  if (given.sections.empty())
    throw ConfigError(
        "no configuration: use --config FILE, --set node.id=NAME, or environment variables such as "
        "CLUSTERKIT_NODE_ID; see --help");
  Settings settings = readSettings(given.sections, given.folders);
  return {std::move(settings), std::move(given.ignoredVariables), doubtfulTexts(given.sections)};
}

PluginSettings loadPluginSettings(const ConfigSources& sources) {
  const Gathered given = gather(sources);
  return readPluginSettings(given.sections, given.folders);
}

}  // namespace clusterkit
