// The plan of a seed's group. It is drawn from a separate random stream, so seeds without workers are
// unaffected.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cluster/groups/group_commands.hpp"
#include "simulation/plan.hpp"

namespace clusterkit::sim {

inline constexpr const char* kGroup = "mail";

enum class WorkerFault : std::uint8_t {
  Start,           // One more process starts, possibly with the id of another.
  Crash,           // A process crashes, and is often restarted.
  Leave,           // A process leaves gracefully.
  Pause,           // A process is paused, together with its work.
  Cut,             // Its requests and responses are lost.
  Stall,           // Its requests arrive together, just when its lease expires at the leader.
  PartWithLeader,  // It reaches only the leader, which is partitioned from the other nodes.
  GiveBack,        // It fails one of its grants.
};

// These faults last, in a cluster that is otherwise healthy.
enum class LastingFault : std::uint8_t {
  None,
  FailingWorker,     // Every partition fails on one worker.
  DeafWorker,        // One worker gets no response that has grants.
  HungCallbacks,     // One worker loses its lease, and never learns that its work has stopped.
  CrashLoop,         // Workers with ever new ids die soon after their start.
  FailingPartition,  // The first partition fails on every worker.
  FatalPartition,    // The first partition kills every worker, which is then restarted.
};

enum class GroupOrder : std::uint8_t { Drain, Evict, Pin, RemoveTask, Delete, Multiply, Suspend };

struct GroupPlan {
  // Returns nothing for a seed without workers.
  static std::optional<GroupPlan> of(const Plan& plan);

  std::string nameOf(std::size_t partition) const;
  // Returns the command that creates the group as planned, or restores that.
  SetGroup definition() const;

  bool hasTasks = false;
  std::uint32_t partitions = 4;
  std::uint32_t multiplied = 0;  // The operator raises the count to this, unless it is 0.
  std::size_t ids = 3;
  GroupSettings settings;

  // These percentages of the requests and responses are lost, duplicated and late.
  std::uint32_t lossPercent = 0, doubledPercent = 0, latePercent = 0;
  Duration lateMax{};

  Duration stopMax{};  // Work takes at most this long to stop.
  std::vector<WorkerFault> faults;
  LastingFault lasting = LastingFault::None;
  std::vector<GroupOrder> orders;
  Duration betweenFaultsMax{}, betweenOrdersMax{};
};

// Returns the last digit of a partition's name or of a worker's id, for the trace.
inline std::uint64_t digitOf(const std::string& name) {
  return static_cast<std::uint64_t>(name.back() - '0');
}

}  // namespace clusterkit::sim
