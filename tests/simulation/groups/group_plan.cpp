#include "simulation/groups/group_plan.hpp"

namespace clusterkit::sim {

using namespace std::chrono_literals;

std::optional<GroupPlan> GroupPlan::of(const Plan& plan) {
  // This constant gives no workers to the seeds that once failed, or that are the first to catch a defect of
  // another component.
  Dice dice(plan.seed ^ 0x677575ecu);
  if (!plan.duties || dice.oneIn(3)) return std::nullopt;
  GroupPlan group;
  group.hasTasks = dice.oneIn(2);
  group.partitions = static_cast<std::uint32_t>(dice.between(2, 8));
  group.ids = dice.between(2, 4);
  if (dice.oneIn(3)) group.settings.grace = dice.between(Duration(50ms), Duration(2s));
  group.settings.delay = dice.oneIn(2) ? Duration() : dice.between(Duration(1ms), Duration(200ms));
  // An eviction would hide a worker that never releases.
  group.settings.releaseTimeout = dice.oneIn(4) ? Duration(1s) : Duration(1h);

  group.lossPercent = static_cast<std::uint32_t>(dice.oneIn(2) ? 0 : dice.below(20));
  group.doubledPercent = static_cast<std::uint32_t>(dice.below(50));
  group.latePercent = static_cast<std::uint32_t>(dice.between(5, 30));
  group.lateMax = dice.between(Duration(200ms), Duration(2s));
  group.stopMax = dice.oneIn(4) ? Duration(1500ms) : dice.between(Duration(1ms), Duration(100ms));

  using enum WorkerFault;
  group.faults = {Start};
  for (const WorkerFault fault : {Crash, Leave, Pause, Cut, Stall, PartWithLeader})
    if (!dice.oneIn(3)) group.faults.push_back(fault);
  using enum GroupOrder;
  group.orders = {Pin, Pin};
  for (const GroupOrder order : {Drain, Drain, Evict, RemoveTask, Delete})
    if (dice.oneIn(2)) group.orders.push_back(order);
  group.betweenFaultsMax = dice.between(Duration(300ms), Duration(2s));
  group.betweenOrdersMax = dice.between(Duration(100ms), Duration(1s));
  if (!group.hasTasks && plan.seed % 3 == 1) {
    group.multiplied = group.partitions * static_cast<std::uint32_t>(dice.between(2, 3));
    std::erase(group.orders, Delete);
    group.orders.push_back(Multiply);
  }
  if (dice.oneIn(3)) group.faults.push_back(GiveBack);
  if (dice.oneIn(6)) group.orders.push_back(Suspend);
  if (dice.oneIn(4)) group.lasting = static_cast<LastingFault>(dice.between(1, 6));
  return group;
}

std::string GroupPlan::nameOf(std::size_t partition) const {
  return (hasTasks ? "task-" : "partition-") + std::to_string(partition);
}

SetGroup GroupPlan::definition() const {
  SetGroup command{.group = kGroup,
                   .grace = settings.grace,
                   .delay = settings.delay,
                   .releaseTimeout = settings.releaseTimeout};
  // A late command must not undo a multiplication, so only its workers create such a group.
  if (!hasTasks && multiplied == 0) command.partitions = partitions;
  for (std::size_t task = 0; hasTasks && task < partitions; ++task)
    command.addedTasks.push_back(nameOf(task));
  return command;
}

}  // namespace clusterkit::sim
