// From file, environment and command line to Settings: the precedence is command line, environment, file,
// default. [ctl]
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "config/config_file.hpp"
#include "config/settings.hpp"
#include "config/variables.hpp"

namespace clusterkit {

struct ConfigSources {
  std::vector<std::filesystem::path> files;  // These are the files and directories of --config.
  std::vector<std::string> assignments;      // These come from --set, as "section.key=value".
  Environment environment;
  std::filesystem::path workingFolder;                 // absolute
  std::string assignmentOrigin = "--set";              // Messages name this as the source of the assignments.
  std::vector<std::filesystem::path> pluginPath = {};  // This is searched before [plugins] path.
  Machine machine = {};
};

struct LoadedSettings {
  Settings settings;
  std::vector<std::string> ignoredVariables;  // CLUSTERKIT_… that name no section of ours; worth a log line
};

// Throws ConfigError, which may be AddressMissing: one line for the first thing that is wrong. The result
// names plugins only by their IDs. Finding the ID for another spelling may throw PluginRefused.
LoadedSettings loadSettings(const ConfigSources& sources);

// Of [plugins] alone: other sections may lack what a node needs.
PluginSettings loadPluginSettings(const ConfigSources& sources);

}  // namespace clusterkit
