// The text form of ChangeableFacts, as used in the configuration, the HTTP API and the CLI. All functions are
// pure.
#pragma once

#include <clusterkit/plugin.h>

#include <cstddef>
#include <span>
#include <string>

#include "cluster/model/cluster_settings.hpp"

namespace clusterkit {

inline constexpr std::size_t kClusterOptions = kClusterSettingRows.options.size();
inline constexpr const char* kEvenVoters = "is even; allowed: an odd number from 1 to 15";
// Returns the name, range, default and help of each option. Option k is field k + 1 of the facts.
// "events.retain" is in a different section of the configuration than the others. Apply validates with these
// ranges, so changing one needs a new feature level.
std::span<const ck_option, kClusterOptions> clusterOptions();

// Formats an option as in a configuration file, such as "64MiB" or "5".
std::string clusterOptionText(const ChangeableFacts& facts, std::size_t option);
// Parses `text` into an option. Throws std::invalid_argument, such as "is out of range; allowed: ...".
void setClusterOption(ChangeableFacts& facts, std::size_t option, const std::string& text);
// Returns `present` with the values that `change` names.
ChangeableFacts changedFacts(const ChangeableFacts& present, const SetClusterSettings& change);
// Returns what is wrong with the values that `change` names, or an empty string.
// Below feature level 6, the state hash covers this text.
std::string checkChange(const SetClusterSettings& change);

}  // namespace clusterkit
