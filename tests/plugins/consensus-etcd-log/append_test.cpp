#include "plugins/consensus-etcd-log/story.hpp"

namespace clusterkit::sim {
namespace {

TEST_F(EtcdLog, SendsAllCommandsThatCameDuringATransactionAsOne) {
  found(3);
  const FakeEtcd::Calls before = server.calls;
  std::vector<Pending> all;
  for (int i = 0; i < 64; ++i) all.push_back(propose(1, "command " + std::to_string(i)));
  for (const Pending& pending : all) EXPECT_EQ(await(pending).status, Status::Ok);
  EXPECT_EQ(server.calls.writes - before.writes, 2u);
  ASSERT_TRUE(eventually([&] { return node(2).commands.size() == 64 && node(3).commands.size() == 64; }));
  EXPECT_EQ(node(2).commands, node(1).commands);
  EXPECT_EQ(server.calls.reads, before.reads) << "followers take the batches from their watch";
}

TEST_F(EtcdLog, ServesAllBarriersThatCameDuringAReadByOneRead) {
  found(2);
  const std::size_t before = server.calls.reads;
  std::vector<Pending> all;
  for (int i = 0; i < 64; ++i) all.push_back(barrier(2));
  for (const Pending& pending : all) EXPECT_EQ(await(pending).status, Status::Ok);
  EXPECT_EQ(server.calls.reads - before, 2u);
}

TEST_F(EtcdLog, ABarrierBringsWhatTheWatchHasMissedAndNeedsNoLeader) {
  found(2);
  server.silentWatches = true;
  ASSERT_EQ(write(1, "unseen"), Status::Ok);
  kill(1);
  EXPECT_THAT(node(2).commands, testing::IsEmpty());
  EXPECT_EQ(read(2), Status::Ok);
  EXPECT_THAT(node(2).commands, ElementsAre("unseen"));
  EXPECT_EQ(leader(), 0);
}

TEST_F(EtcdLog, AFollowerWhoseWatchIsSilentCatchesUpByItsLeadersReplies) {
  found(2);
  server.silentWatches = true;
  ASSERT_EQ(write(1, "unseen"), Status::Ok);
  EXPECT_TRUE(eventually([&] { return !node(2).commands.empty(); }, 1100ms));
}

TEST_F(EtcdLog, AppliesACommandOnceWhenItsFirstRequestLandsLate) {
  found(2);
  server.weather.latePercent = 100;
  const Pending pending = propose(1, "once");
  runFor(1ms);
  server.weather.latePercent = 0;
  EXPECT_EQ(await(pending).status, Status::Ok);
  runFor(5s);
  EXPECT_THAT(node(1).commands, ElementsAre("once"));
  EXPECT_THAT(node(2).commands, ElementsAre("once"));
}

TEST_F(EtcdLog, RefusesACommandInDoubtOnceALaterEpochHasBegunWithoutIt) {
  found(2);
  server.weather.latePercent = 100;
  const Pending pending = propose(1, "too late");
  runFor(1ms);
  server.weather.latePercent = 0;
  server.revoke(server.data().keys.at(keys().leader()).lease);
  EXPECT_THAT(await(pending).status, testing::AnyOf(Status::NotLeader, Status::Unavailable));
  runFor(5s);
  ASSERT_EQ(write(awaitLeader(), "next"), Status::Ok);
  EXPECT_THAT(node(leader()).commands, ElementsAre("next"));
}

TEST_F(EtcdLog, WritesTheLargestCommandInPartsAndRefusesALargerOne) {
  found(2);
  std::string largest(settings.maxEntry, 'x');
  largest.back() = 'y';
  ASSERT_EQ(write(1, largest), Status::Ok);
  EXPECT_EQ(countRecords(keys().partsUpTo(100)), 5u);
  ASSERT_EQ(read(2), Status::Ok);
  EXPECT_TRUE(node(2).commands == std::vector{largest});
  EXPECT_EQ(write(1, largest + "z"), Status::Invalid);
}

TEST_F(EtcdLog, ABatchThatEtcdNeverTakesDoesNotHoldUpTheOthers) {
  found(1);
  server.largestPut = 1000;
  const Pending large = propose(1, std::string(2000, 'x')), small = propose(1, "small");
  ASSERT_TRUE(eventually([&] { return small->has_value(); }, 500ms));
  EXPECT_EQ(await(large).status, Status::Unavailable);
  EXPECT_THAT(node(1).commands, ElementsAre("small"));
}

TEST_F(EtcdLog, AFollowerNamesItsLeaderWhenItIsAskedToWrite) {
  found(2);
  const CallOutcome outcome = await(propose(2, "misdirected"));
  EXPECT_EQ(outcome.status, Status::NotLeader);
  EXPECT_EQ(outcome.leader(), MemberId(1));
}

TEST_F(EtcdLog, AnIdleNodeAsksEtcdAboutOnceASecondAndWritesNothing) {
  constexpr std::size_t count = 30, seconds = 60;
  found(count);
  const FakeEtcd::Calls before = server.calls;
  runFor(std::chrono::seconds(seconds));
  EXPECT_EQ(server.calls.writes, before.writes);
  EXPECT_LE(server.calls.renewals - before.renewals, count * (seconds + 1));
  EXPECT_LE(server.calls.reads - before.reads, count * seconds / 6 + seconds);
}

TEST_F(EtcdLog, ARehearsalAsksEtcdNothing) {
  directory(1).empty = BootKind::New;
  directory(1).rehearsal = true;
  start(1);
  runFor(1s);
  stop(1);
  EXPECT_EQ(server.calls.reads + server.calls.writes, 0u);
  EXPECT_TRUE(directory(1).disk.durable.shape.empty());
}

}  // namespace
}  // namespace clusterkit::sim
