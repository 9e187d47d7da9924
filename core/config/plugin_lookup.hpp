// Finds the installed plugins of a configuration, and converts its plugin names to IDs. Both read plugin
// files, so do not use them on a loop. They throw PluginRefused for a plugin path that cannot be searched.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "config/sections/plugins_section.hpp"
#include "host/loader/plugin_catalog.hpp"

namespace clusterkit {

// Searches `first`, then [plugins] path, then the directory beside the executable.
PluginCatalog findPlugins(const std::vector<std::filesystem::path>& first, const PluginSettings& settings);

// PluginIds replaces names such as "store-sqlite" with IDs: see host/loader/plugin_spelling.hpp. It calls
// `find` at most once, and only if it meets such a name.
class PluginIds {
 public:
  explicit PluginIds(std::function<PluginCatalog()> find) : find_(std::move(find)) {}

  // Converts the NAME in the title of a plugin's own section, such as [store.NAME].
  void convertTitle(const std::string& kind, std::string& name);
  // Converts the values that select plugins, in [plugins] and [sink.NAME].
  void convertValues(ConfigSection& section);

 private:
  std::string idOf(const std::string& role, const std::string& name);

  std::function<PluginCatalog()> find_;
  std::optional<PluginCatalog> catalog_;
};

}  // namespace clusterkit
