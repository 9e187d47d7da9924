// A rebalance under way: a plan committed to the log, its moves still to do, and the hand-overs that wait for
// data.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "cluster/fields/feature_level.hpp"
#include "cluster/model/node.hpp"
#include "clusterkit/types.hpp"
#include "placement/partition_map.hpp"

namespace clusterkit {

// Since feature level 2: Uneven, when primaries go back to nodes that have been up for a while, and Pin.
enum class RebalanceTrigger : std::uint8_t { NodeJoin = 1, NodeLeave = 2, Manual = 3, Uneven = 4, Pin = 5 };
std::string_view toString(RebalanceTrigger trigger);  // "node_join", ...
constexpr FeatureLevel sinceLevel(RebalanceTrigger trigger) {
  return trigger > RebalanceTrigger::Manual ? 2 : 0;
}

// Immediate: new owners count from the commit on. Acknowledged: the old ones serve until the new ones hold
// the data. Safe, since feature level 1: like Acknowledged, and only an owner that is whole becomes primary.
enum class HandoffMode : std::uint8_t { Immediate = 1, Acknowledged = 2, Safe = 3 };
std::string_view toString(HandoffMode mode);
constexpr FeatureLevel sinceLevel(HandoffMode mode) { return mode == HandoffMode::Safe ? 1 : 0; }
// Whether new owners count only when they have reported the data.
constexpr bool waitsForData(HandoffMode mode) { return mode != HandoffMode::Immediate; }

enum class RebalancePhase : std::uint8_t { Running = 1, Paused = 2 };
std::string_view toString(RebalancePhase phase);
enum class RebalanceOutcome : std::uint8_t { Completed = 1, Cancelled = 2 };
std::string_view toString(RebalanceOutcome outcome);

// From this feature level on, a leaving node is the last source of a copy, and the leader can name the first.
inline constexpr FeatureLevel kSourceOrderLevel = 7;
// From this feature level on, a plan that the leader replaces ends as Completed, with its other moves deferred.
inline constexpr FeatureLevel kReplacedPlanLevel = 7;
// From this level on, an owner with the followed service is primary in preference to one that never had it.
inline constexpr FeatureLevel kServicePreferenceLevel = 7;
// From this feature level on, the state records FinishedRebalance::isOutdated.
inline constexpr FeatureLevel kOutdatedCancellationLevel = 8;

// The plan's name is the log index of the StartRebalance that brought it.
struct Rebalance {
  LogIndex plan;
  RebalanceTrigger trigger = RebalanceTrigger::Manual;
  NodeId triggerNode;  // empty for Manual and Uneven
  HandoffMode handoff = HandoffMode::Immediate;
  RebalancePhase phase = RebalancePhase::Running;
  WallTime startedAt{};
  std::uint32_t partitionsToMove = 0;   // as planned
  std::uint32_t partitionsMoved = 0;    // done so far
  std::uint32_t partitionsDropped = 0;  // no longer possible: a target went away
  std::vector<NodeId> nodesAffected;    // ascending
  // This many moves are left to the next rebalance, because they did not fit into the log entry, or because
  // the leader has replaced the plan. It is 0 below feature level 3.
  std::uint32_t partitionsDeferred = 0;

  friend bool operator==(const Rebalance&, const Rebalance&) = default;
};

struct FinishedRebalance {
  Rebalance rebalance;
  RebalanceOutcome outcome = RebalanceOutcome::Completed;
  WallTime finishedAt{};
  // The rebalance was canceled, and a node has since been drained or undrained, or has another weight or zone.
  // This tells later leaders to plan again.
  bool isOutdated = false;

  friend bool operator==(const FinishedRebalance&, const FinishedRebalance&) = default;
};

// A move of acknowledged mode whose new owners still copy.
struct Handoff {
  PartitionId partition;
  LogIndex id;    // of the BeginMoves that started it; reports name it, so that an old report cannot finish a
                  // new one
  Owners target;  // primary first
  Owners waiting;  // These members of `target` have not reported. Only a tracked move may have none.
  WallTime startedAt{};

  friend bool operator==(const Handoff&, const Handoff&) = default;
};

}  // namespace clusterkit
