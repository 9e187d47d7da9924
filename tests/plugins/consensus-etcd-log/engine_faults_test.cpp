#include "plugins/consensus-etcd-log/story.hpp"

namespace clusterkit::sim {
namespace {

TEST_F(EtcdLog, NamesAnOutageRefusesReadsAndGoesOnAfterIt) {
  found(2);
  server.setAway(true);
  ASSERT_TRUE(shows(1, EngineProblem::Unreachable) && shows(2, EngineProblem::Unreachable));
  EXPECT_FALSE(node(1).consensus().engine()->holders) << "nobody may be declared down";
  ASSERT_TRUE(eventually([&] { return leader() == 0 && !node(2).reportedLeader; }, settings.lease));
  const CallOutcome refusal = await(barrier(2));
  EXPECT_EQ(refusal.status, Status::Unavailable);
  EXPECT_THAT(refusal.text, HasSubstr("etcd"));
  server.setAway(false);
  ASSERT_TRUE(eventually([&] { return leader() != 0; }, 2s));
  EXPECT_EQ(write(leader(), "afterwards"), Status::Ok);
  EXPECT_TRUE(shows(1, EngineProblem::None) && shows(2, EngineProblem::None));
}

TEST_F(EtcdLog, AShortOutageCostsNeitherTheLeadershipNorAWrite) {
  found(2);
  const Term term = node(1).reportedTerm;
  server.setAway(true);
  const Pending writing = propose(1, "patient"), reading = barrier(2);
  runFor(2s);
  server.setAway(false);
  EXPECT_EQ(await(writing).status, Status::Ok);
  EXPECT_EQ(await(reading).status, Status::Ok);
  EXPECT_EQ(node(1).reportedTerm, term);
}

TEST_F(EtcdLog, ANodeThatStartsDuringAnOutageHasItsState) {
  found(1);
  ASSERT_EQ(write(1, "kept"), Status::Ok);
  server.setAway(true);
  stop(1);
  start(1);
  EXPECT_TRUE(shows(1, EngineProblem::Unreachable));
  EXPECT_THAT(node(1).commands, ElementsAre("kept"));
}

TEST_F(EtcdLog, NamesARefusedLoginAndGoesOnWhenItIsAccepted) {
  found(1);
  server.denies = true;
  const CallOutcome refusal = await(propose(1, "denied"));
  EXPECT_EQ(refusal.status, Status::Unavailable);
  EXPECT_THAT(refusal.text, HasSubstr("password"));
  EXPECT_TRUE(shows(1, EngineProblem::Denied));
  runFor(20s);
  server.denies = false;
  EXPECT_EQ(write(awaitLeader(), "accepted"), Status::Ok);
  EXPECT_THAT(node(1).commands, ElementsAre("accepted"));
  EXPECT_TRUE(eventually([&] { return node(1).problem() == EngineProblem::None; }, 2s));
}

TEST_F(EtcdLog, EndsWritesAtOnceWhileEtcdIsFullAndRecoversByItself) {
  found(2);
  server.fill(false);
  const MonotonicTime begun = scheduler.now();
  EXPECT_EQ(write(1, "first"), Status::NoSpace);
  EXPECT_EQ(write(1, "second"), Status::NoSpace);
  EXPECT_LT(scheduler.now() - begun, 10ms);
  EXPECT_TRUE(shows(1, EngineProblem::Full) && shows(2, EngineProblem::Full));
  runFor(20s);
  EXPECT_EQ(read(2), Status::Ok);
  server.makeRoom();
  runFor(600ms);
  EXPECT_EQ(write(1, "third"), Status::Ok);
  EXPECT_THAT(node(1).commands, ElementsAre("third"));
  EXPECT_TRUE(shows(2, EngineProblem::None));
}

TEST_F(EtcdLog, AcknowledgesTheWriteThatEtcdAppliesWhileItReportsItsQuota) {
  found(1);
  server.silentWatches = true;
  server.fill(true);
  EXPECT_EQ(write(1, "the last"), Status::Ok);
  EXPECT_EQ(write(1, "too many"), Status::NoSpace);
}

TEST_F(EtcdLog, ANodeThatStartsOnAFullEtcdReadsAndSaysWhyItCannotWrite) {
  found(1);
  stop(1);
  server.fill(false);
  start(1);
  ASSERT_TRUE(shows(1, EngineProblem::Full));
  EXPECT_EQ(write(1, "refused"), Status::NoSpace);
  EXPECT_EQ(read(1), Status::Ok);
  server.makeRoom();
  EXPECT_EQ(write(awaitLeader(), "taken"), Status::Ok);
}

TEST_F(EtcdLog, WarnsAtFourFifthsOfTheQuota) {
  found(1);
  server.state.quotaBytes = 100 << 20;
  server.state.usedBytes = 79 << 20;
  runFor(1s);
  EXPECT_EQ(node(1).problem(), EngineProblem::None);
  server.state.usedBytes = 80 << 20;
  ASSERT_TRUE(shows(1, EngineProblem::NearlyFull));
  EXPECT_THAT(node(1).problemText(), HasSubstr("80 MiB of its quota of 100 MiB"));
  EXPECT_EQ(write(1, "still"), Status::Ok);
}

}  // namespace
}  // namespace clusterkit::sim
