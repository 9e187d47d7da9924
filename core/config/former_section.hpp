// The options of a plugin that the configuration no longer selects, but that the node still needs.
#pragma once

#include <string>

#include "config/settings.hpp"
#include "datadir/folder_record.hpp"

namespace clusterkit {

// Returns the recorded options, overwritten by the section [`kind`.`id`]. Throws ConfigError if that section
// lacks a secret that the plugin had. The function is pure.
ConfigSection formerSection(const Settings& settings, const std::string& kind, const std::string& id,
                            const RecordedOptions& recorded);

}  // namespace clusterkit
