// What the leader knows about the nodes in addition to the replicated state. Every node receives it with each
// probe, and shows it in its status.
#pragma once

#include <optional>
#include <vector>

#include "clusterkit/types.hpp"

namespace clusterkit {

struct HeldNode {
  MemberId node;
  WallTime until{};  // The node gets no further partitions before this time.
  friend bool operator==(const HeldNode&, const HeldNode&) = default;
};
struct WrongClock {
  MemberId node;
  Duration ahead{};  // The clock is this far ahead of the others, in whole seconds. Negative means behind.
  friend bool operator==(const WrongClock&, const WrongClock&) = default;
};
struct SlowDisk {
  MemberId node;
  Duration delay{};  // A write has taken this long.
  friend bool operator==(const SlowDisk&, const SlowDisk&) = default;
};
// CommitWait reports that the leader has entries that it cannot commit.
struct CommitWait {
  LogIndex commitIndex;           // The leader's log has stopped at this index.
  bool stalled = false;           // It has waited so long that writes count as stalled.
  std::vector<MemberId> awaited;  // These members have not acknowledged.
  friend bool operator==(const CommitWait&, const CommitWait&) = default;
};

struct NodeConditions {
  std::vector<MemberId> fullDisks;  // These nodes get nothing new.
  std::vector<HeldNode> heldBack;   // These nodes went down too often.
  std::vector<WrongClock> wrongClocks;
  std::vector<SlowDisk> slowDisks = {};
  std::vector<MemberId> stalledNodes = {};  // These respond to probes, but do not complete requests.
  std::optional<CommitWait> commitWait = {};

  friend bool operator==(const NodeConditions&, const NodeConditions&) = default;
};

}  // namespace clusterkit
