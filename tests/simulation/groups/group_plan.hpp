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
  Start,           // one more process, whose id another one may have
  Crash,           // and often a restart
  Leave,           // gracefully
  Pause,           // the process stands still, and its work with it
  Cut,             // its requests and responses are lost
  Stall,           // its requests arrive together, just when its lease ends at the leader
  PartWithLeader,  // it reaches only the leader, which is cut off from the other nodes
  GiveBack,        // it fails one of its grants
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
  // Empty in the seeds without workers.
  static std::optional<GroupPlan> of(const Plan& plan);

  std::string nameOf(std::size_t partition) const;
  // Makes the group as it is planned, or brings it back to that.
  SetGroup definition() const;

  bool hasTasks = false;
  std::uint32_t partitions = 4;
  std::uint32_t multiplied = 0;  // The operator raises the count to this, unless it is 0.
  std::size_t ids = 3;
  GroupSettings settings;

  // What befalls requests and responses:
  std::uint32_t lossPercent = 0, doubledPercent = 0, latePercent = 0;
  Duration lateMax{};

  Duration stopMax{};  // how long work takes to stop
  std::vector<WorkerFault> faults;
  LastingFault lasting = LastingFault::None;
  std::vector<GroupOrder> orders;
  Duration betweenFaultsMax{}, betweenOrdersMax{};
};

// For the trace: the last character of a partition's name, or of a worker's id.
inline std::uint64_t digitOf(const std::string& name) {
  return static_cast<std::uint64_t>(name.back() - '0');
}

}  // namespace clusterkit::sim
