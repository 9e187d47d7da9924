// [plugins]
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "config/sections/section_schema.hpp"

namespace clusterkit {

struct PluginSettings {
  std::vector<std::filesystem::path> path;  // absolute
  std::string consensus, transport, store;  // ids
  std::vector<std::string> allow;           // "sha256:<64 hex digits>"
};

SectionSchema pluginsSection();
PluginSettings readPlugins(const CheckedOptions& options, const SettingsFolders& folders);

}  // namespace clusterkit
