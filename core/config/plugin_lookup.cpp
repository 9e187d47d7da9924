#include "config/plugin_lookup.hpp"

#include "config/sections/keys.hpp"
#include "config/settings_schema.hpp"
#include "host/loader/plugin_spelling.hpp"
#include "options/written_value.hpp"

namespace clusterkit {
namespace {

bool isSectionOfPlugin(const std::string& kind) {
  const SectionSchema* schema = findSection(kind);
  return schema != nullptr && schema->owner == SectionOwner::Plugin;
}

}  // namespace

PluginCatalog findPlugins(const std::vector<std::filesystem::path>& first, const PluginSettings& settings) {
  PluginSearch search;
  search.places = first;
  search.places.insert(search.places.end(), settings.path.begin(), settings.path.end());
  search.builtinFolder = builtinPluginFolder();
  search.trust = PluginTrust::ofThisProcess(settings.allow);
  return PluginCatalog::scan(search);
}

void PluginIds::convertTitle(const std::string& kind, std::string& name) {
  if (isSectionOfPlugin(kind)) name = idOf(kind, name);
}

void PluginIds::convertValues(ConfigSection& section) {
  for (auto& [key, value] : section.values) {
    const bool ofSink = section.kind == "sink" && key == "plugin";
    if (!ofSink && !(section.kind == "plugins" && isSectionOfPlugin(key))) continue;
    const std::string name = meantText(withoutBlanks(option("plugin", CK_TYPE_STRING, "", "")), value, {});
    // Quotes and a comment stay, so that a reload sees the same text with either spelling.
    value.text.replace(value.text.find(name), name.size(), idOf(ofSink ? section.kind : key, name));
  }
}

std::string PluginIds::idOf(const std::string& role, const std::string& name) {
  if (withoutRolePrefix(role, name) == name) return name;
  if (!catalog_) catalog_ = find_();
  return pluginIdOf(*catalog_, role, name);
}

}  // namespace clusterkit
