#include "formats/every_field.hpp"

namespace clusterkit::formats {
namespace {

using namespace std::chrono_literals;

constexpr WallTime kNow{1'700'000'000'123'456'789ns};

std::shared_ptr<const NodeRecord> fullRecord(std::uint32_t number) {
  NodeRecord node;
  node.spec = fullSpec(number);
  node.status = NodeStatus::Left;
  node.drainRequested = node.leaving = true;
  node.incarnation = 300;
  node.joinedAt = kNow - 1h;
  node.lastSeenAt = kNow - 2s;
  node.absentSince = kNow - 1s;
  node.partitionsBeforeLeave = {PartitionId(0), PartitionId(5), PartitionId(4095)};
  return std::make_shared<const NodeRecord>(std::move(node));
}

std::vector<EventBody> bodies() {
  const std::vector<PartitionId> some{PartitionId(0), PartitionId(7), PartitionId(300)},
      others{PartitionId(8)};
  const RebalanceStart start{
      LogIndex(70'000), RebalanceTrigger::NodeLeave, "node-3", 12, {"node-1", "node-3"}};
  return {
      NodeJoin{fullRecord(1), 300, NodeJoin::Kind::Bootstrap},
      NodeRejoin{fullRecord(2), 86'400'001ms, kNow - 24h, some},
      NodeLeave{fullRecord(3), LeaveReason::RemovedByAdmin, some, others},
      start,
      PartitionChange{PartitionId(300),
                      {"node-1", "node-2"},
                      "node-3",
                      ChangeReason::NodeRemoved,
                      "node-4",
                      "node-5",
                      Epoch(70'001)},
      RebalanceComplete{start, 1'500ms, RebalanceOutcome::Cancelled},
      ClusterHealthChange{{HealthStatus::Critical, 2, 5, {"node-1", "node-2", "node-4"}, 6, 300}},
      PartitionReleased{PartitionId(301), "node-1", Epoch(70'002)},
      PartitionReady{PartitionId(302), "node-2", Epoch(70'003)},
      ServiceChange{{fullSpec(4).services[0], "node-4", Passing::Yes}, ServiceChange::Kind::Failing},
      ServiceChange{{fullSpec(5).services[1], "node-5", Passing::No}, ServiceChange::Kind::Registered},
      ValueChange{"key \xc3\xbc", 70'004, 1'000'000, ValueChange::Kind::Deleted},
      ValueChange{"empty", 70'005, 0, ValueChange::Kind::Set},
      LeaderChange{"node-2", "node-1", Term(70'006)},
      AdminAction{
          "set_cluster_settings", "node-1", {{"max_voters", "3", "5"}, {"value_quota", "64MiB", "1GiB"}}},
      ServiceChange{{fullSpec(5).services[1], "node-5", Passing::No}, ServiceChange::Kind::Warning, true},
      SessionChange{SessionChange::Kind::Released, "session", "worker", LockSpace::Values, "key \xc3\xbc",
                    LogIndex(70'007), 15s, "expired"},
      GroupChange{GroupChange::Kind::WorkerLeft,
                  "mail",
                  "pod-3",
                  "7f3a",
                  "expired",
                  1,
                  {{"task \xc3\xbc", GrantState::Reserved, "pod-3", LogIndex(70'008)}}},
      ValueChange{"lease", 70'009, 0, ValueChange::Kind::Deleted, true},
      ServiceChange{
          {fullSpec(4).services[0], "node-4", Passing::Yes}, ServiceChange::Kind::Updated, false, "node-5"},
  };
}

}  // namespace

std::vector<ClusterEvent> everyEvent() {
  std::vector<ClusterEvent> events;
  for (EventBody& body : bodies()) {
    const std::uint64_t seq = 5'000'000'000 + events.size();
    events.push_back({{EventSeq(seq), LogIndex(seq + 100), Epoch(seq + 200), kNow}, {}, std::move(body)});
    if (std::holds_alternative<SessionChange>(events.back().body)) events.back().by = "token deploy";
  }
  return events;
}

}  // namespace clusterkit::formats
