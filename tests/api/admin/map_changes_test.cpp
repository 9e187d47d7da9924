// Following the nodes' map and a group's map by their changes, and reporting copies in batches.
#include <gmock/gmock.h>

#include "api/admin/map_json.hpp"
#include "api/support/api_fixture.hpp"
#include "base/json_body.hpp"
#include "cluster/apply/random_commands.hpp"
#include "cluster/codec/token_text.hpp"

namespace clusterkit::http::test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class MapChanges : public ApiTest {
 protected:
  static constexpr const char *kMap = "/v1/map", *kGroupMap = "/v1/groups/mail/map";

  // Both maps are large enough for the render thread.
  MapChanges() : ApiTest(FakeCluster::Start::Empty) {
    cluster_.apply(CreateCluster{clusterFacts(300), specOf(1)});
    cluster_.apply(AddNode{specOf(2), {}});
    cluster_.apply(SetNodeStatus{MemberId(2), 0, NodeStatus::Active, {}, {}, {}});
    cluster_.upgrade();
    cluster_.apply(ReportWorker{"mail", "ann", "1", 300});
  }

  std::string sinceNow(const std::string& route) const {
    return route + "?since=" + JsonBody(get(route).body).requiredText("cursor");
  }
  RawClient waitAt(const std::string& route) const {
    RawClient client(server_.port());
    client.send("GET " + sinceNow(route) + "&wait=5m HTTP/1.1\r\nHost: test\r\n\r\n");
    return client;
  }
};

TEST_F(MapChanges, APollReturnsOnlyTheChangedPartition) {
  RawClient client = waitAt(kMap);
  cluster_.apply(PinPrimary{PartitionId(299), "node-2"});
  const std::string body = client.receive().value_or(RawResponse()).body;
  EXPECT_THAT(body, AllOf(HasSubstr(R"("pinned_to":"node-2")"), HasSubstr(R"("full":false)"),
                          Not(HasSubstr(R"("nodes")"))));
  EXPECT_LT(body.size(), 1000U);
  EXPECT_THAT(get(sinceNow(kMap) + "&wait=1ms").body, HasSubstr(R"("partitions":{})"));
}

TEST_F(MapChanges, AChangeOfRolesReturnsTheNodes) {
  const std::string target = sinceNow(kMap);
  Membership membership;
  membership.leader = MemberId(2);
  cluster_.setMembership(membership);
  EXPECT_THAT(get(target + "&wait=5m").body,
              AllOf(HasSubstr(R"("role":"leader")"), HasSubstr(R"("partitions":{})")));
}

TEST_F(MapChanges, AGroupPollReturnsChangedAndRemovedEntries) {
  RawClient client = waitAt(kGroupMap);
  cluster_.apply(AssignPartitions{"mail", {{"partition-7", "ann"}}});
  const std::string body = client.receive().value_or(RawResponse()).body;
  EXPECT_THAT(body, AllOf(HasSubstr(R"("partition-7","state":"held")"), HasSubstr(R"("grants":1)")));
  EXPECT_LT(body.size(), 1000U);
  const std::string target = sinceNow(kGroupMap);
  EXPECT_EQ(put("/v1/groups/mail?force=true", R"({"partitions":299})").status, 200);
  cluster_.apply(EndWorker{"mail", "ann", "1"});
  EXPECT_THAT(get(target).body, AllOf(HasSubstr(R"("removed_workers":["ann"])"),
                                      HasSubstr(R"("removed_partitions":["partition-299"])")));
  cluster_.apply(DeleteGroup{"mail"});
  EXPECT_EQ(get(target).status, 404);
  cluster_.apply(SetGroup{"mail", 2});
  EXPECT_THAT(get(target).body, HasSubstr(R"("full":true)"));
}

TEST_F(MapChanges, AForgottenOrForeignCursorGetsTheWholeMap) {
  const std::string target = sinceNow(kMap);
  for (int i = 0; i < 400; ++i) cluster_.apply(PinPrimary{PartitionId(1), "node-2"});
  EXPECT_THAT(get(target).body, HasSubstr(R"("full":true)"));
  for (const std::string route : {kMap, kGroupMap}) {
    EXPECT_THAT(get(route + "?wait=5m&since=1-9999-0").body,
                AllOf(HasSubstr(R"("full":true)"), HasSubstr("partition-299")));
    for (const char* bad : {"7", "--", "1-x-0", "1-2-3-4"})
      EXPECT_EQ(get(route + "?since=" + bad).status, 400) << bad;
  }
}

TEST_F(MapChanges, ANodeBehindTheCursorReturnsNoOlderMap) {
  const std::string cursor = MapCursor{clusterFacts().id, LogIndex(UINT64_MAX), 1}.text();
  EXPECT_THAT(get("/v1/map?since=" + cursor).body,
              AllOf(HasSubstr(cursor), HasSubstr(R"("partitions":{})"), Not(HasSubstr(R"("nodes")"))));
  EXPECT_EQ(get("/v1/groups/mail/map?since=" + cursor).status, 503);
}

TEST_F(MapChanges, PollsEndAtAStalledNode) {
  RawClient map = waitAt(kMap), group = waitAt(kGroupMap);
  cluster_.stall(Stall{.writes = true, .waits = {Wait{WaitCause::Engine}}});
  for (RawClient* client : {&map, &group}) EXPECT_EQ(client->receive().value_or(RawResponse()).status, 503);
}

TEST_F(MapChanges, PollsEndWhenAuthenticationIsEnabled) {
  RawClient map = waitAt(kMap), group = waitAt(kGroupMap);
  cluster_.apply(CreateToken{"root", secretHash(std::string(43, 's')), everyRule(), {}, true});
  cluster_.apply(SetAccess{true});
  for (RawClient* client : {&map, &group}) EXPECT_EQ(client->receive().value_or(RawResponse()).status, 401);
}

TEST_F(MapChanges, ABatchAppliesTheAwaitedReportsAndSkipsTheOthers) {
  std::uint32_t first = 0;
  for (const HandoffMode mode : {HandoffMode::Acknowledged, HandoffMode::Safe}) {
    RebalancePolicy policy;
    policy.handoff = mode;
    ASSERT_TRUE(cluster_.apply(SetRebalancePolicy{policy}).applied());
    const PartitionId a(first++), b(first++), idle(9);
    const Epoch epoch = cluster_.state()->mapEpoch();
    const Owners target{MemberId(2), MemberId(1)};
    const LogIndex plan =
        cluster_.apply(StartRebalance{epoch, RebalanceTrigger::Manual, "", mode, {{a, target}, {b, target}}})
            .index;
    const LogIndex order = cluster_.apply(BeginMoves{plan, {a, b}}).index;
    JsonText json;
    json.beginObject().field("node", "node-2").key("reports").beginArray();
    for (const PartitionId partition : {a, idle, b, a})
      json.beginObject().field("partition", partition.value).field("handoff", order.value).endObject();
    EXPECT_THAT(post("/v1/partitions/ready", json.endArray().endObject().take()).body,
                HasSubstr(R"("accepted":2)"));
    const ClusterState after = *cluster_.state();
    EXPECT_FALSE(after.rebalance);
    EXPECT_EQ(after.partitions->epochOf(idle), Epoch(1));
    EXPECT_EQ(after.health, computeHealth(after));
  }
  EXPECT_THAT(post("/v1/nodes/node-1/store?complete=true").body, HasSubstr("partition-299"));
  for (const char* bad : {"{}", R"({"reports":[{"partition":300}]})", R"({"reports":[7]})"})
    expectError(post("/v1/partitions/ready", bad), 400, "invalid", "not_applied");
}

// Returns how many partitions the API describes differently, and expects each of them among the changes.
std::size_t expectChangesAreListed(const ClusterState& before, const ClusterState& after) {
  const MapCursor cursor = mapCursorOf(before, {});
  if (!before.exists() || !knowsChangesSince(after, cursor)) return 0;
  std::size_t differing = 0;
  for (std::uint32_t p = 0; p < after.partitions->partitionCount(); ++p) {
    const std::string now = partitionJson(after, PartitionId(p));
    if (now == partitionJson(before, PartitionId(p))) continue;
    ++differing;
    EXPECT_THAT(mapChangesJson(after, {}, IpFormat::Address, cursor), HasSubstr(now));
  }
  if (differing > 0 || mapCursorOf(after, {}).nodes != cursor.nodes) {
    EXPECT_GT(mapIndexOf(after), cursor.index);
  }
  return differing;
}

TEST(MapChangeLog, ListsEveryPartitionThatRandomCommandsChangeAlsoAcrossSnapshots) {
  std::size_t differing = 0;
  for (unsigned seed = 1; seed <= 30 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    RandomCommands commands(seed);
    ClusterState state, earlier;
    for (std::uint64_t index = 1; index <= 600; ++index) {
      ClusterState next = clusterkit::apply(state, LogIndex(index), Term(1), commands.next(state)).state;
      if (next.level >= 3) {
        ASSERT_EQ(next.health, computeHealth(next)) << index;
      }
      if (index % 97 == 0) next = std::get<ClusterState>(readSnapshot(writeSnapshot(next)));
      differing += expectChangesAreListed(state, next);
      if (index % 20 == 0) expectChangesAreListed(std::exchange(earlier, next), next);
      state = next;
    }
  }
  EXPECT_GT(differing, 500U);
}

}  // namespace
}  // namespace clusterkit::http::test
