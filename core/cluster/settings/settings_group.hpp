// Cluster-wide settings, as the HTTP API and the CLI show and change them.
#pragma once

#include <clusterkit/plugin.h>

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/model/command.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

// A SettingsGroup lists its options, reads their values from a state, and builds the command that changes
// some of them. All its functions are pure.
struct SettingsGroup {
  // Each pair holds a position in `options`, and the new text.
  using Values = std::vector<std::pair<std::size_t, std::string>>;

  const char* target;  // This is the path in the HTTP API.
  std::span<const ck_option> options;
  std::vector<std::string_view> fixed;  // Users may look for these names here, but cannot change them.
  // Returns why the state has no such settings, or nullopt if it has them.
  std::optional<Outcome> (*whyNone)(const ClusterState& state);
  // Returns an option's text. The state must have the settings.
  std::string (*text)(const ClusterState& state, std::size_t option);
  std::uint64_t (*version)(const ClusterState& state);  // Returns the index of the last change.
  // Builds the command. Throws std::invalid_argument, such as "grace = 'x' is no duration; allowed: ...".
  CommandBody (*change)(const Values& values, std::optional<std::uint64_t> expectedVersion);
};

const SettingsGroup& rebalanceSettings();
const SettingsGroup& clusterSettings();

}  // namespace clusterkit
