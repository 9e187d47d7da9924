// The values of ChangeableFacts as people write them: in the configuration, in the HTTP API and on the command line.
// Pure.
#pragma once

#include <clusterkit/plugin.h>

#include <cstddef>
#include <span>
#include <string>

#include "cluster/model/cluster_settings.hpp"

namespace clusterkit {

inline constexpr std::size_t kClusterOptions = 6;
inline constexpr const char* kEvenVoters = "is even; allowed: an odd number from 1 to 15";
// Name, range, default and help of each; "events.retain" is the key of another section than the rest. Option k is field
// k + 1 of the facts. Apply checks by these ranges, so another range needs a new feature level.
std::span<const ck_option, kClusterOptions> clusterOptions();

// As in a configuration file: "64MiB", "5".
std::string clusterOptionText(const ChangeableFacts& facts, std::size_t option);
// Throws std::invalid_argument: "is out of range; allowed: ...".
void setClusterOption(ChangeableFacts& facts, std::size_t option, const std::string& text);
// The present values, and those of `change` that the command names.
ChangeableFacts changedFacts(const ChangeableFacts& present, const SetClusterSettings& change);
// Empty, or what is wrong with the values that the command names. States keep this text with the outcomes of repeated
// requests, so it is the same in all versions.
std::string checkChange(const SetClusterSettings& change);

}  // namespace clusterkit
