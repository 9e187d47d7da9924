// A followed cluster whose nodes run their copy, open and drop hooks through real call schedules.
#pragma once

#include "application/call_event.hpp"
#include "application/call_schedule.hpp"
#include "application/followed_cluster.hpp"
#include "base/cluster_generation.hpp"
#include "cluster/apply/restored_state.hpp"

namespace clusterkit::test {

// Each node has a schedule, and a server whose data is a set of numbers for each partition.
class HookedServers : public FollowedCluster {
 public:
  enum class Joins : std::uint8_t { AfterSafe, BeforeSafe };

  explicit HookedServers(std::uint32_t copies = 3, Joins joins = Joins::AfterSafe,
                         FeatureLevel level = kNewestLevel)
      : FollowedCluster(HandoffMode::Safe, copies, level) {
    if (joins == Joins::BeforeSafe) return;
    ClusterState unmarked = state();
    unmarked.gatherings = PersistentMap<GatheringRecord>(state().facts->seed);
    restore(std::move(unmarked));
    work(1s);
  }

  CallSchedule& scheduleOf(std::uint64_t n) {
    CallSchedule& schedule = schedules.try_emplace(n, member(n), rules).first->second;
    schedule.update(state(), nowPair().steady);
    return schedule;
  }
  std::vector<HookCall> begin(std::uint64_t n) {
    std::vector<HookCall> calls;
    while (const auto call = scheduleOf(n).next(state(), nowPair().steady)) calls.push_back(*call);
    return calls;
  }
  void finish(std::uint64_t n, const HookCall& call) {
    std::set<int>& own = data[n][call.partition];
    const std::string json = callEvent(state(), member(n), call, 1, {}).json;
    if (movesReplace && json.find(R"("reason":"move")") != std::string::npos) own.clear();
    if (call.action == CallAction::Copy) own.merge(std::set(data[call.source.value][call.partition]));
    if (call.action == CallAction::Copy) ++copyCalls;
    if (call.action == CallAction::Drop) own.clear(), ++drops;
    scheduleOf(n).finish(call, {}, {}, nowPair().steady);
    apply(ReportPartitionsReady{member(n), scheduleOf(n).finishedCopies()});
  }
  // Runs the cluster with hooks that succeed at once.
  void work(Duration time) {
    for (const Duration end = now + time; now < end; run(250ms)) {
      const auto nodes = state().nodes;
      for (const auto& entry : nodes) {
        const std::uint64_t n = entry.value->spec.member.value;
        if (!isLive(node(n).status) || node(n).application != ApplicationStatus::Passing) continue;
        if (!node(n).storeStart && CallSchedule(member(n), rules).whyBlocked(state()).empty())
          must(StartStore{.member = member(n), .data = StoredData::Complete, .byHooks = true});
        if (!node(n).storeStart) continue;
        for (const HookCall& call : begin(n)) finish(n, call);
      }
    }
  }
  void add(std::uint64_t n) {
    join(n);
    offer(n);
    pass(n);
  }
  // Adds a node whose hooks have started, and runs until its first moves have begun.
  void addWithoutCopying(std::uint64_t n, StoredData announced = StoredData::Incomplete) {
    add(n);
    starting(n, announced);
    pass(n);
    must(StartStore{.member = member(n), .data = StoredData::Complete, .byHooks = true});
    run(2s);
  }
  void write(int number) {
    for (std::uint32_t p = 0; p < kPartitions; ++p)
      for (const MemberId owner : writeOrder(state(), PartitionId(p)))
        data[owner.value][PartitionId(p)].insert(number);
  }
  void restoreFrom(const ClusterState& backup, bool keepsNodes) {
    const ClusterId next = nextGeneration(state().facts->id, 1).value();
    restore(restoredState(backup, {next,
                                   member(1),
                                   state().appliedIndex,
                                   state().appliedTerm,
                                   nowPair().wall,
                                   {.keepsNodes = keepsNodes}}));
    schedules.clear();
    drops = 0;
  }
  bool isInSync(std::uint64_t n, PartitionId partition) const {
    return state().copiesOf(partition).isWhole(member(n));
  }

  // Registers the service of node `n` again with another name or address.
  void publish(std::uint64_t n, const std::string& name, const std::string& host, std::uint32_t port) {
    ServiceRecord service = *findService(state(), spec(n).id, "kv");
    service.spec.service = service.spec.id = service.checks.front().spec.id = name;
    service.spec.address = host;
    service.spec.port = port;
    must(RegisterService{service});
  }
  void changePolicy(const std::function<void(RebalancePolicy&)>& change) {
    RebalancePolicy policy = *state().rebalancePolicy;
    change(policy);
    must(SetRebalancePolicy{policy});
  }
  // Expects as many owners as the replication factor, all in sync and with exactly these numbers.
  void expectEverywhere(const std::set<int>& numbers) {
    for (std::uint32_t p = 0; p < kPartitions; ++p) {
      ASSERT_EQ(map().ownersOf(PartitionId(p)).size(), state().facts->replicationFactor) << p;
      for (const MemberId owner : map().ownersOf(PartitionId(p))) {
        ASSERT_TRUE(isInSync(owner.value, PartitionId(p))) << p;
        ASSERT_EQ(data[owner.value][PartitionId(p)], numbers) << p;
      }
    }
  }

  DeliveryRules rules{.concurrency = kPartitions + 1,
                      .types = {std::string(kCopyCall), std::string(kDropCall)}};
  std::map<std::uint64_t, CallSchedule> schedules;
  std::map<std::uint64_t, std::map<PartitionId, std::set<int>>> data;
  std::size_t drops = 0, copyCalls = 0;
  bool movesReplace = false;  // The contract allows a hook for one copy to clear the target of a move.
};

}  // namespace clusterkit::test
