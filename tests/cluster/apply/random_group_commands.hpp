// Generates seeded commands for two small groups. Most refer to workers and partitions that exist.
#pragma once

#include <array>
#include <random>

#include "cluster/model/command.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

class RandomGroupCommands {
 public:
  explicit RandomGroupCommands(unsigned seed) : random_(seed) {}

  CommandBody next(const ClusterState& state) {
    const std::string group = below(3) == 0 ? "jobs" : "mail", id = worker(), name = partition();
    const GroupPartition* held = state.findPartition(group, name);
    const WorkerRecord* known = state.findWorker(group, id);
    const LogIndex epoch = held != nullptr ? held->epoch : LogIndex();
    switch (below(16)) {
      case 0: return settings(group, state.level);
      case 1: return below(3) == 0 ? CommandBody(DeleteGroup{group, below(2) == 0}) : ResumeGrants{group};
      case 2: return ControlWorker{group, id, ControlWorker::Action(1 + below(3))};
      case 3: return PinPartition{group, name, below(2) == 0 ? id : ""};
      case 4:
        return EndWorker{group, id, "1", known != nullptr && below(2) == 0 ? known->incarnation : LogIndex()};
      case 5: return SetValue{"offset", "1", {}, Fence{group, name, epoch}};
      case 6:
      case 7:
      case 8:
      case 9:
        return AssignPartitions{
            group, {{name, id}, {partition(), worker()}}, state.appliedIndex, below(2) == 0};
      default: break;
    }
    ReportWorker report{group, id, below(6) == 0 ? "2" : "1"};
    if (group == "mail" && below(2) == 0) report.partitions = 3;
    report.leaving = below(12) == 0;
    report.released = {{name, epoch}};
    if (state.level >= kWorkerHealthLevel && state.appliedIndex.value % 3 == 0)
      report.failed = {{name, epoch, "no database"}};
    return report;
  }

 private:
  std::uint32_t below(std::uint32_t limit) { return static_cast<std::uint32_t>(random_() % limit); }
  std::string worker() { return "worker-" + std::to_string(below(3)); }
  std::string partition() { return toString(PartitionId(below(3))); }

  SetGroup settings(const std::string& group, FeatureLevel level) {
    SetGroup command{group};
    command.grace = below(2) * std::chrono::seconds(1);
    if (group == "mail")
      command.partitions = std::array{2U, 3U, 3U, 6U}[below(4)];
    else
      command.tasks = TaskList{{partition(), partition()}};
    command.force = level >= kSplitLevel && command.grace == Duration();
    if (level >= kWorkerHealthLevel) command.paused = command.partitions == 2U;
    return command;
  }

  std::mt19937 random_;
};

}  // namespace clusterkit
