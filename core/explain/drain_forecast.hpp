// Predicts how the drain of a node ends, with a dry run of the leader's own code.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>

#include "cluster/model/command.hpp"
#include "explain/explanation.hpp"

namespace clusterkit::explain {

// The counts of nodes and voters leave out the drained node, and the nodes that are down or silent.
struct DrainForecast {
  std::optional<Outcome> refusal = {};  // If it is set, the other fields have no meaning.
  std::size_t partitions = 0;           // The node owns this many now.
  std::size_t dropped = 0;              // This many of them get no new owner in its place.
  std::size_t liveNodes = 0, copies = 0;
  std::size_t voters = 0, nodesThatMayFail = 0;
  std::string waitsFor = {};  // It says why the drain would not end by itself, and is empty if it would.
};

// Returns nothing if no majority of the voters responds. `goesOn` and the cost are as for simulate().
std::optional<DrainForecast> forecastDrain(
    const Situation& situation, const NodeRecord& node,
    const std::function<bool()>& goesOn = [] { return true; });

}  // namespace clusterkit::explain
