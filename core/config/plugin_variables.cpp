#include "config/plugin_variables.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"

namespace clusterkit {
namespace {

bool hasOption(const ck_component& component, const std::string& key) {
  return std::ranges::any_of(optionRows(component), [&key](const ck_option& row) {
    return key == row.name || (row.type == CK_TYPE_SECRET && key == std::string(row.name) + "_file");
  });
}

// Returns `key` without the plugin's ID or directory name in front, or an empty string if it has neither.
std::string withoutPluginName(const std::string& key, const std::string& role, std::string id) {
  std::ranges::replace(id, '-', '_');
  for (const std::string& prefix : {id + "_", role + "_" + id + "_"})
    if (key.starts_with(prefix)) return key.substr(prefix.size());
  return {};
}

// `merged` has the keys of both [ROLE] and [ROLE.ID].
void assign(std::vector<ConfigSection>& sections, ConfigSection& merged, const std::string& id,
            const FindComponent& find) {
  const auto general = std::ranges::find_if(sections, [&merged](const ConfigSection& section) {
    return section.kind == merged.kind && section.instance.empty();
  });
  if (general == sections.end()) return;
  ConfigSection own{merged.kind, id, {}, {}};
  for (const auto& [key, value] : ConfigSection(*general).values) {
    const std::string ownKey = withoutPluginName(key, merged.kind, id);
    if (ownKey.empty() || value.source != ValueSource::Environment || hasOption(find(merged.kind, id), key))
      continue;
    general->values.erase(key);
    merged.values.erase(key);
    own.origin = value.origin;
    merged.values[ownKey] = own.values[ownKey] = value;
  }
  if (!own.values.empty()) sections.push_back(std::move(own));
}

}  // namespace

void assignPluginVariables(Settings& settings, const FindComponent& find) {
  assign(settings.sections, settings.consensus, settings.plugins.consensus, find);
  assign(settings.sections, settings.transport, settings.plugins.transport, find);
  assign(settings.sections, settings.store, settings.plugins.store, find);
}

}  // namespace clusterkit
