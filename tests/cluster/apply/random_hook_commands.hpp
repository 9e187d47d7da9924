// Seeded commands about data hooks: programs start, fail and are retired, and their copies advance.
#pragma once

#include <random>

#include "cluster/model/command.hpp"
#include "cluster/model/copy_waits.hpp"

namespace clusterkit {

class RandomHookCommands {
 public:
  explicit RandomHookCommands(unsigned seed) : random_(seed ^ 0x686f6f6bu) {}

  bool hasTurn() { return below(4) == 0; }

  CommandBody next(const ClusterState& state) {
    const PartitionId partition(below(state.partitions->partitionCount() + 1));
    if (below(40) == 0) return RetireHook{someHook()};
    if (below(30) == 0) return GiveUpWaiting{partition, below(2) == 0};
    if (!state.tracksCopies || below(4) == 0) return setHooks(someNode(state));
    if (below(3) > 0) return report(state, someNode(state));
    SettleCopies settle{LogIndex(state.appliedIndex.value - below(3)), {partition}};
    for (const auto& entry : state.copies)
      if (below(4) > 0) settle.partitions.push_back(entry.value.partition);
    return settle;
  }

 private:
  std::uint32_t below(std::size_t limit) { return static_cast<std::uint32_t>(random_() % limit); }
  std::string someHook() { return hookNameOfProgram(below(6) == 0 ? "tool" : "store"); }

  const NodeRecord& someNode(const ClusterState& state) {
    auto at = state.nodes.begin();
    for (std::uint32_t skip = below(state.nodes.size()); skip > 0; --skip) ++at;
    return *at->value;
  }

  SetDataHooks setHooks(const NodeRecord& node) {
    SetDataHooks command{node.spec.member, node.spec.boot, below(20) == 0 ? LogIndex(1) : node.hooksVersion,
                         node.dataHooks};
    const std::string name = someHook();
    std::erase_if(command.hooks, [&name](const HookRecord& hook) { return hook.name == name; });
    if (below(10) == 0) return command;
    HookRecord hook{name, {}};
    if (below(4) > 0) hook.runs = {1 + below(3)};
    hook.hasCallbacks = below(8) == 0;
    if (below(10) == 0) command.adopted = hook.runs;
    command.hooks.push_back(std::move(hook));
    std::ranges::sort(command.hooks, {}, &HookRecord::name);
    return command;
  }

  ReportCopies report(const ClusterState& state, const NodeRecord& node) {
    ReportCopies command{node.spec.member, node.spec.boot};
    if (below(2) == 0) command.verified = state.appliedIndex;
    if (below(10) == 0) command.failed.push_back({PartitionId(below(9)), {}, "no order"});
    for (const auto& entry : state.copies)
      for (const auto* orders : {&entry.value.copying, &entry.value.filling})
        for (const FillingOwner& order : *orders) {
          if (order.member != command.member) continue;
          auto& list = below(4) > 0 ? command.copied : below(2) == 0 ? command.failed : command.missed;
          list.push_back({entry.value.partition, below(10) == 0 ? LogIndex(below(2)) : order.order, "error"});
        }
    return command;
  }

  std::mt19937 random_;
};

}  // namespace clusterkit
