#include "config/plugin_choice.hpp"

namespace clusterkit {

ChosenPlugin choosePlugin(const Settings& settings, const ConfigSection& section,
                          const PluginCatalog& catalog, PluginLibraries& libraries, const std::string& id) {
  const ck_component& component = libraries.component(catalog, section.kind, id);
  return {component, pluginOptions(settings, section, component),
          catalog.resolve(section.kind, id).file->path.string(), component.version};
}

void refuseOptions(const std::string& section, const std::string& origin, const PluginError& error) {
  if (error.status() != Status::Invalid) throw;
  // An empty origin means that the section was not set in the file.
  const std::string at = origin.empty() ? "" : origin + ": ";
  const std::string reason = error.whyNotCreated().empty() ? error.what() : error.whyNotCreated();
  throw ConfigError(at + "[" + section + "] " + reason);
}

}  // namespace clusterkit
