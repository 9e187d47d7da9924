#include "config/former_section.hpp"

namespace clusterkit {

ConfigSection formerSection(const Settings& settings, const std::string& kind, const std::string& id,
                            const RecordedOptions& recorded) {
  ConfigSection section{kind, "", (settings.node.dataDir / kRecordFile).string(), {}};
  addPluginSection(section, settings.sections, id);
  for (const std::string& secret : recorded.secrets)
    if (!section.values.contains(secret) && !section.values.contains(secret + "_file"))
      throw ConfigError("[" + kind + "." + id + "] " + secret +
                        ": not set; the node needs it until the cluster has changed its " + kind +
                        ", and records no secret");
  for (const auto& [key, text] : recorded.values)
    if (!key.ends_with("_file") || !section.values.contains(key.substr(0, key.rfind('_'))))
      section.values.try_emplace(key, ConfigValue{text, section.origin});
  return section;
}

}  // namespace clusterkit
