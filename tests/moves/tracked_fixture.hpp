// A cluster for stories about data hooks. The story stands in for the nodes and the leader.
#pragma once

#include <gmock/gmock.h>

#include "cluster/apply/state_fixture.hpp"
#include "cluster/codec/whole_state.hpp"
#include "cluster/model/copy_waits.hpp"

namespace clusterkit {

// Nodes are named by their numbers. Unless a partition is named, the functions refer to partition 0.
class TrackedFixture : public StateFixture {
 protected:
  using Lines = std::vector<std::string>;
  static constexpr PartitionId kFirst{0};

  static MemberId member(int number) { return MemberId(static_cast<std::uint64_t>(number)); }
  static NodeSpec newestSpec(int number, std::uint64_t boot = 1) {
    NodeSpec spec = nodeSpec(number, boot);
    spec.version = versionWithLevel("0.9.0", kNewestLevel);
    return spec;
  }
  static std::string numbers(std::span<const MemberId> members) {
    std::string text;
    for (const MemberId one : members) text += " " + std::to_string(one.value);
    return text;
  }

  // Requires that the command is applied, and leaves a consistent state that survives a snapshot.
  void must(CommandBody body) {
    const std::string name(commandName(body));
    const Outcome outcome = run(std::move(body));
    EXPECT_TRUE(outcome.applied()) << name << ": " << outcome.message;
    EXPECT_EQ(faultOf(state()), "") << "after " << name;
    const auto read = readSnapshot(writeSnapshot(state()));
    ASSERT_TRUE(std::holds_alternative<ClusterState>(read)) << std::get<SnapshotError>(read).message;
    EXPECT_EQ(stateHash(std::get<ClusterState>(read)), stateHash(state()));
    for (const PartitionReleased& event : eventsOf<PartitionReleased>()) released_.push_back(event.node);
  }

  // Bootstraps a cluster without data hooks, in which `first` own every partition.
  void bootstrap(int nodes, const Owners& first, std::uint32_t partitions = 1) {
    must(CreateCluster{.facts = clusterFacts(partitions, static_cast<std::uint32_t>(first.size())),
                       .firstNode = newestSpec(1),
                       .level = isUpgraded_ ? kOldestLiveLevel : kNewestLevel,
                       .policy = RebalancePolicy(),
                       .checksHost = !isUpgraded_});
    if (isUpgraded_) must(RaiseLevel{kNewestLevel});
    for (int number = 2; number <= nodes; ++number) {
      must(AddNode{newestSpec(number), {}});
      must(status(number, NodeStatus::Active));
    }
    std::vector<OwnerChange> moves;
    for (PartitionId partition(0); partition.value < partitions && first != owners({1}); ++partition.value)
      moves.push_back({partition, first});
    if (!moves.empty()) assign(moves);
  }
  // Does the same, and then lets the cluster find the program "store" running on every node.
  void bootstrapTracked(int nodes, const Owners& first, std::uint32_t partitions = 1) {
    bootstrap(nodes, first, partitions);
    for (int number = 1; number <= nodes; ++number) {
      SetDataHooks command = hooksOf(number, {{hookNameOfProgram("store"), {++lastRun_}}});
      command.adopted = {lastRun_};
      must(command);
    }
    ASSERT_TRUE(state().tracksCopies);
  }

  static HookRecord withCallbacks(const std::string& service, std::uint64_t run) {
    return {.name = hookNameOfProgram(service), .runs = {run}, .hasCallbacks = true};
  }
  SetDataHooks hooksOf(int number, std::vector<HookRecord> hooks) const {
    return {member(number), node(number).spec.boot, node(number).hooksVersion, std::move(hooks)};
  }
  void setRuns(int number, const std::string& program, std::vector<std::uint64_t> runs) {
    std::vector<HookRecord> hooks = node(number).dataHooks;
    std::erase_if(hooks, [&](const HookRecord& hook) { return hook.name == hookNameOfProgram(program); });
    hooks.push_back({hookNameOfProgram(program), std::move(runs)});
    std::ranges::sort(hooks, {}, &HookRecord::name);
    must(hooksOf(number, std::move(hooks)));
  }
  void startProgram(int number, const std::string& program = "store") {
    setRuns(number, program, {++lastRun_});
  }
  void killProgram(int number, const std::string& program = "store") { setRuns(number, program, {}); }
  void nodeFails(int number) { must(status(number, NodeStatus::Down)); }
  void nodeReturns(int number) {
    must(RejoinNode{node(number).spec, {}});
    if (node(number).status == NodeStatus::Joining) must(status(number, NodeStatus::Active));
  }
  void removeNode(int number) {
    RemoveNode command{member(number)};
    command.consent = RemoveNode::Consent::LoseLastCopies;
    must(command);
  }

  void beginMove(const Owners& target, PartitionId partition = kFirst) {
    must(plan({{partition, target}}));
    must(BeginMoves{state().rebalance->plan, {partition}});
  }
  const CopiesRecord* record(PartitionId partition = kFirst) const {
    return state().copies.find(BigEndianKey(partition));
  }
  LogIndex orderOf(int number, PartitionId partition = kFirst) const {
    if (const CopiesRecord* known = record(partition))
      for (const auto* orders : {&known->copying, &known->filling})
        for (const FillingOwner& order : *orders)
          if (order.member == member(number)) return order.order;
    return {};
  }
  ReportCopies reportOf(int number) const { return {member(number), node(number).spec.boot}; }
  void copies(int number, PartitionId partition = kFirst) {
    ASSERT_TRUE(orderOf(number, partition)) << "node " << number << " has no order: " << summary(partition);
    ReportCopies report = reportOf(number);
    report.copied = {{partition, orderOf(number, partition)}};
    must(report);
  }
  void failsToCopy(int number, const std::string& error) {
    ReportCopies report = reportOf(number);
    report.failed = {{kFirst, orderOf(number), error}};
    must(report);
  }
  void provesThatItWorks(int number) {
    ReportCopies report = reportOf(number);
    report.verified = state().appliedIndex;
    must(report);
  }
  void settle(PartitionId partition = kFirst) { must(SettleCopies{state().appliedIndex, {partition}}); }
  // Takes a node that has the order for its first copy through all three steps.
  void catchUp(int number) {
    copies(number);
    settle();
    copies(number);
  }
  // Carries out orders and lets changes settle, until that changes nothing.
  void finishCopies(PartitionId partition = kFirst) {
    for (std::uint64_t before = 0; std::exchange(before, state().copies.hash()) != state().copies.hash();) {
      const auto nodes = state().nodes;
      for (const auto& entry : nodes)
        if (const int number = static_cast<int>(entry.value->spec.member.value); orderOf(number, partition))
          copies(number, partition);
      settle(partition);
    }
  }

  // Returns for example "listed 1 2 3, in sync 1 2", or "listed 1 2" if the partition has no record.
  std::string summary(PartitionId partition = kFirst) const {
    std::string text = "listed" + numbers(state().partitions->ownersOf(partition));
    if (record(partition) == nullptr) return text;
    Owners inSync = record(partition)->whole;
    std::ranges::sort(inSync);
    text += ", in sync" + numbers(inSync);
    const Owners unlisted = unlistedOwners(state(), partition);
    return unlisted.empty() ? text : text + ", unlisted" + numbers(unlisted);
  }
  // Returns the orders of the last command, such as "node-3 from node-1 node-2".
  Lines orders() const {
    Lines lines;
    for (const PartitionChange& change : eventsOf<PartitionChange>()) {
      if (change.copyToNode.empty()) continue;
      lines.push_back(change.copyToNode + " from");
      for (const NodeId& source : change.copyFromNodes) lines.back() += " " + source;
    }
    return lines;
  }

  Lines released_;  // These nodes have been told to drop a partition since the bootstrap.
  std::uint64_t lastRun_ = 100;
  bool isUpgraded_ = false;  // If it is set, bootstrap() creates the cluster at an older level.
};

}  // namespace clusterkit
