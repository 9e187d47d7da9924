// What the leader knows about the nodes in addition to the replicated state. Every node receives it with each
// probe, and shows it in its status.
#pragma once

#include <optional>
#include <string>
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
// MassFailure reports that the copies of nodes that are down are not replaced, although `grace` has passed.
struct MassFailure {
  std::vector<MemberId> nodes;
  WallTime until{};  // Copying begins at this time, unless an operator starts it earlier.
  friend bool operator==(const MassFailure&, const MassFailure&) = default;
};
// AwaitedSink names the hook sink that the running rebalance, or the end of a drain, waits for.
struct AwaitedSink {
  MemberId node;
  std::string sink;           // It is empty if the node has not reported its sinks yet.
  std::uint64_t backlog = 0;  // The sink is behind by this many partition events.
  bool unfiltered = false;    // Its section has no `events`, so it may be a sink that only listens.
  friend bool operator==(const AwaitedSink&, const AwaitedSink&) = default;
};

struct NodeConditions {
  std::vector<MemberId> fullDisks;  // These nodes get nothing new.
  std::vector<HeldNode> heldBack;   // These nodes went down too often.
  std::vector<WrongClock> wrongClocks;
  std::vector<SlowDisk> slowDisks = {};
  std::vector<MemberId> stalledNodes = {};  // These respond to probes, but do not complete requests.
  std::optional<CommitWait> commitWait = {};
  std::optional<MassFailure> massFailure = {};
  std::optional<AwaitedSink> awaitedSink = {};
  Duration primaryLease{};  // It is 0 for kDefaultPrimaryLease.

  friend bool operator==(const NodeConditions&, const NodeConditions&) = default;
};

}  // namespace clusterkit
