// Settings that belong to the cluster, as HTTP and the command line show and change them: which there are, their values in
// a state, and the command that changes some. Pure.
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

struct SettingsGroup {
  using Values = std::vector<std::pair<std::size_t, std::string>>;  // number of the option, its new text

  const char* target;  // in the HTTP API
  std::span<const ck_option> options;
  std::vector<std::string_view> fixed;  // names that people look for here, and that never change
  // Why the state has none; empty: it has them.
  std::optional<Outcome> (*whyNone)(const ClusterState& state);
  // Of a state that has them.
  std::string (*text)(const ClusterState& state, std::size_t option);
  std::uint64_t (*version)(const ClusterState& state);  // of the last change
  // Throws std::invalid_argument: "grace = 'x' is no duration; allowed: ...".
  CommandBody (*change)(const Values& values, std::optional<std::uint64_t> expectedVersion);
};

const SettingsGroup& rebalanceSettings();
const SettingsGroup& clusterSettings();

}  // namespace clusterkit
