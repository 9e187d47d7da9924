// A cluster with `handoff = safe` and one partition, and the marks on the disks of its application stores.
#pragma once

#include <gmock/gmock.h>

#include <map>

#include "base/cluster_generation.hpp"
#include "cluster/apply/restored_state.hpp"
#include "cluster/apply/state_fixture.hpp"

namespace clusterkit {

class ApplicationFixture : public StateFixture {
 protected:
  using Nodes = std::vector<NodeId>;
  static constexpr PartitionId kPartition{0};

  // Bootstraps a cluster with the nodes 1 to 4, whose stores have not started.
  void found(std::uint64_t id, FeatureLevel level = kNewestLevel) {
    ClusterFacts facts = clusterFacts(1, 2);
    facts.id = foundingId(id << 32);
    builder_ = StateBuilder(ClusterState());
    must(CreateCluster{facts, newest(1), level});
    RebalancePolicy policy;
    policy.handoff = HandoffMode::Safe;
    must(SetRebalancePolicy{policy});
    for (const int number : {2, 3, 4}) join(number);
  }
  // Adds the node with a new data directory.
  void join(int number) {
    NodeSpec spec = newest(number);
    spec.member = MemberId(100 + index_);
    must(AddNode{spec, {}});
    setStatus(number, NodeStatus::Active);
  }
  void setStatus(int number, NodeStatus status) {
    must(SetNodeStatus{member(number), 0, status, {}, {}, {}});
  }
  void loseDirectory(int number) {
    setStatus(number, NodeStatus::Down);
    join(number);
  }
  void restore(const ClusterState& backup, int survivor, LifeOptions options = {}) {
    const ClusterId next = *nextGeneration(state().facts->id, 7);
    const MemberId first = backup.findNode(idOf(survivor))->spec.member;
    builder_ = StateBuilder(restoredState(backup, {next, first, {}, {}, now_, options}));
    index_ = state().appliedIndex.value;
    term_ = state().appliedTerm;
  }

  StartStore startOf(int number, StoredData data = StoredData::Complete) const {
    MarkList marks{.partitionCount = 1};
    if (const auto found = marks_.find(number); found != marks_.end()) marks.add(found->second);
    return {member(number), data, index_, {}, {}, marks};
  }
  void start(int number) {
    must(startOf(number, marks_.contains(number) ? StoredData::Complete : StoredData::Incomplete));
  }
  void startWiped(int number) {
    marks_.erase(number);
    start(number);
  }
  void move(int primary, int replica) {
    const LogIndex begun = must(plan({{kPartition, {member(primary), member(replica)}}}, HandoffMode::Safe));
    must(BeginMoves{begun, {kPartition}});
    finishCopies();
  }
  void finishCopies() {
    while (!copies().filling().empty()) {
      const FillingOwner copier = copies().filling().front();
      ASSERT_TRUE(run(ReportPartitionReady{kPartition, copier.member, copier.order}).applied());
    }
  }
  // Simulates a write: the in-sync owners mark the partition.
  void write() {
    for (const NodeId& node : whole())
      marks_[node.back() - '0'] = {kPartition, state().facts->id, epoch(), whole()};
  }

  LogIndex must(CommandBody body) {
    const Outcome outcome = run(std::move(body));
    EXPECT_TRUE(outcome.applied()) << outcome.message;
    const auto read = readSnapshot(writeSnapshot(state()));
    EXPECT_EQ(stateHash(std::get<ClusterState>(read)), stateHash(state()));
    return outcome.index;
  }

  static NodeId idOf(int number) { return "node-" + std::to_string(number); }
  static NodeSpec newest(int number) {
    NodeSpec spec = nodeSpec(number);
    spec.version = versionWithLevel("0.3.0", kNewestLevel);
    return spec;
  }
  MemberId member(int number) const { return state().findNode(idOf(number))->spec.member; }
  Nodes idsOf(const Owners& members) const {
    Nodes ids;
    for (const MemberId one : members) ids.emplace_back(state().nodeIdOf(one));
    std::ranges::sort(ids);
    return ids;
  }
  PartitionCopies copies() const { return state().copiesOf(kPartition); }
  Nodes whole() const { return idsOf(copies().whole()); }
  Nodes awaited() const { return waitsFor(state(), kPartition); }
  Epoch epoch() const { return state().partitions->epochOf(kPartition); }
  StoreState storeOf(int number) const { return state().stores.find(idOf(number))->state; }
  bool isOffline() const { return conditionOf(state(), kPartition) == PartitionCondition::Offline; }

  std::map<int, PartitionMark> marks_;  // by node
};

}  // namespace clusterkit
