// What the leader knows of the nodes besides the replicated state. Every node gets it with each probe, and shows it.
#pragma once

#include <optional>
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
struct SlowDisk {
  MemberId node;
  Duration delay{};  // how long a write has taken
  friend bool operator==(const SlowDisk&, const SlowDisk&) = default;
};
// The leader has entries that it cannot commit.
struct CommitWait {
  LogIndex commitIndex;           // at which its log has stopped
  bool stalled = false;           // for so long that writes count as stalled
  std::vector<MemberId> awaited;  // the members whose acknowledgement is missing
  friend bool operator==(const CommitWait&, const CommitWait&) = default;
};

struct NodeConditions {
  std::vector<MemberId> fullDisks;  // their nodes get nothing new
  std::vector<HeldNode> heldBack;   // they went down too often
  std::vector<WrongClock> wrongClocks;
  std::vector<SlowDisk> slowDisks = {};
  std::vector<MemberId> stalledNodes = {};  // they respond to probes, but do not complete requests
  std::optional<CommitWait> commitWait = {};

  friend bool operator==(const NodeConditions&, const NodeConditions&) = default;
};

}  // namespace clusterkit
