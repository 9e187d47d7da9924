// Tells a member that was removed after `rebalance.remove_after` from one that an operator has removed. Only
// the former joins again by itself. The function is pure.
#pragma once

#include <string_view>

#include "cluster/model/state.hpp"

namespace clusterkit {

// The leader's refusal of such a member contains these words. Nodes look for them, so they must not change.
inline constexpr std::string_view kRemovedAutomatically = "after rebalance.remove_after";

// Returns false once another machine has joined under the member's node ID.
inline bool wasRemovedAutomatically(const ClusterState& state, MemberId member) {
  for (const auto& entry : state.departed)
    if (entry.value.member == member) return entry.value.automatic;
  return false;
}

}  // namespace clusterkit
