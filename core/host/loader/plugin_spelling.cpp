#include "host/loader/plugin_spelling.hpp"

#include "host/loader/plugin_catalog.hpp"
#include "host/loader/plugin_kinds.hpp"

namespace clusterkit {
namespace {

// A file that could not be read is recognized by its name.
bool isInstalled(const PluginCatalog& catalog, std::string_view role, std::string_view id) {
  for (const PluginFile& file : catalog.files()) {
    if (!file.notes) {
      if (file.path.stem() == id) return true;
      continue;
    }
    for (const ComponentNote& component : file.notes->components)
      if (component.id == id && roleOf(component.kind) == role) return true;
  }
  return false;
}

}  // namespace

std::string withoutRolePrefix(std::string_view role, std::string_view name) {
  const std::string prefix = role == "sink" ? "hooks-" : std::string(role) + "-";
  if (name.starts_with(prefix) && name != prefix) name.remove_prefix(prefix.size());
  return std::string(name);
}

std::string pluginIdOf(const PluginCatalog& catalog, std::string_view role, std::string_view name) {
  const std::string id = withoutRolePrefix(role, name);
  return !isInstalled(catalog, role, name) && isInstalled(catalog, role, id) ? id : std::string(name);
}

}  // namespace clusterkit
