#include "simulation/groups/group_operator.hpp"

#include <memory>
#include <utility>

namespace clusterkit::sim {

using namespace std::chrono_literals;

void GroupOperator::turn() {
  if (halted_) return;
  const GroupPlan& plan = parts_.plan;
  parts_.cluster.scheduler().after(dice_.between(Duration(1ms), plan.betweenOrdersMax), [this] { turn(); });
  SimNode* const leader = parts_.cluster.leader();
  if (leader == nullptr) return;
  const ClusterState& state = leader->coordinator().current();
  const Group* group = state.groups.find(kGroup);
  if (group == nullptr || group->settings != plan.settings || group->partitions < plan.partitions)
    propose(plan.definition());
  if (group != nullptr) parts_.calm ? tidy(state) : order(dice_.pick(plan.orders), state);
}

void GroupOperator::order(GroupOrder kind, const ClusterState& state) {
  using Action = ControlWorker::Action;
  const std::string worker = "worker-" + text(dice_.below(parts_.plan.ids));
  const std::string name = parts_.plan.nameOf(dice_.below(parts_.plan.partitions));
  const GroupPartition* partition = state.findPartition(kGroup, name);
  parts_.cluster.trace().note(Step::GroupOrdered, static_cast<std::uint64_t>(kind), digitOf(worker),
                              digitOf(name));
  switch (kind) {
    case GroupOrder::Drain:
      propose(ControlWorker{kGroup, worker, Action::Drain});
      return proposeSoon(ControlWorker{kGroup, worker, Action::Undrain});
    case GroupOrder::Evict:
      if (dice_.oneIn(3)) propose(ControlWorker{kGroup, worker, Action::Evict});
      return;
    case GroupOrder::Pin:
      propose(PinPartition{kGroup, name, worker});
      if (partition != nullptr)
        proposeSoon(PinPartition{kGroup, name, dice_.oneIn(3) ? "" : partition->worker});
      return;
    case GroupOrder::RemoveTask:
      if (!parts_.plan.hasTasks) return;
      propose(SetGroup{.group = kGroup, .removedTasks = {name}});
      return proposeSoon(SetGroup{.group = kGroup, .addedTasks = {name}});
    case GroupOrder::Multiply: return propose(SetGroup{kGroup, parts_.plan.multiplied});
    case GroupOrder::Suspend:
      propose(SetGroup{.group = kGroup, .paused = true});
      return proposeSoon(SetGroup{.group = kGroup, .paused = false});
    case GroupOrder::Delete:
      if (dice_.oneIn(5)) propose(DeleteGroup{kGroup, !dice_.oneIn(4)});
      return;
  }
}

void GroupOperator::tidy(const ClusterState& state) {
  const Group& group = *state.groups.find(kGroup);
  if (group.paused) propose(SetGroup{.group = kGroup, .paused = false});
  for (const std::string& id : group.drainedIds)
    propose(ControlWorker{kGroup, id, ControlWorker::Action::Undrain});
  state.forEachWorker(kGroup, [this](const WorkerRecord& worker) {
    if (worker.drained) propose(ControlWorker{kGroup, worker.id, ControlWorker::Action::Undrain});
  });
  state.forEachPartition(kGroup, [this](const GroupPartition& partition) {
    if (!partition.pinnedTo.empty()) propose(PinPartition{kGroup, partition.name});
  });
}

void GroupOperator::propose(CommandBody body) {
  parts_.route.propose(dice_.pick(parts_.cluster.members()), std::move(body));
}

void GroupOperator::proposeSoon(CommandBody body) {
  const Duration pause = dice_.between(Duration(1ms), dice_.oneIn(4) ? Duration(1s) : Duration(150ms));
  parts_.cluster.scheduler().after(
      pause, [this, body = std::make_unique<CommandBody>(std::move(body))] { propose(std::move(*body)); });
}

}  // namespace clusterkit::sim
