// What the leader knows of the nodes besides the replicated state. Every node gets it with each probe, and shows it.
#pragma once

#include <vector>

#include "clusterkit/types.hpp"

namespace clusterkit {

struct HeldNode {
  MemberId node;
  WallTime until{};  // it gets no further partitions before
  friend bool operator==(const HeldNode&, const HeldNode&) = default;
};
struct WrongClock {
  MemberId node;
  Duration ahead{};  // of the other clocks, in whole seconds; negative: behind
  friend bool operator==(const WrongClock&, const WrongClock&) = default;
};

struct NodeConditions {
  std::vector<MemberId> fullDisks;  // their nodes get nothing new
  std::vector<HeldNode> heldBack;   // they went down too often
  std::vector<WrongClock> wrongClocks;

  friend bool operator==(const NodeConditions&, const NodeConditions&) = default;
};

}  // namespace clusterkit
