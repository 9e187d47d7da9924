// The section [plugins].
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "config/sections/section_schema.hpp"

namespace clusterkit {

struct PluginSettings {
  // Plugins are searched in these absolute paths.
  std::vector<std::filesystem::path> path;
  // These are plugin ids.
  std::string consensus, transport, store;
  // Each entry has the form "sha256:<64 hex digits>".
  std::vector<std::string> allow;
};

SectionSchema pluginsSection();
PluginSettings readPlugins(const CheckedOptions& options, const SettingsFolders& directories);

}  // namespace clusterkit
