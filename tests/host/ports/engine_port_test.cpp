// A consensus on an outside engine, as the core sees it through its port.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <numeric>

#include "host/ports/runtime_fakes.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;

struct EnginePortOfNode : ::testing::Test {
  EnginePortOfNode() { node.consensus.engine = test::wellEngine(); }
  ~EnginePortOfNode() override {
    bool over = false;
    node.stack->stop(1s, [&](StopReport) { over = true; });
    node.scheduler.runUntil([&] { return over; }, 10s);
  }
  EngineReport& engineReport() { return node.consensus.engine.value(); }
  ConsensusPort& port() { return node.stack->consensus(); }
  test::FakeConsensus& plugin() { return *node.consensus.object; }
  EngineStatus seen() {
    node.settle();
    return *port().engine();
  }

  test::FakeNode node;
};

TEST_F(EnginePortOfNode, APluginWithoutTheTableHasNoEngine) {
  node.consensus.engine.reset();
  node.startAll();
  EXPECT_EQ(port().engine(), nullptr);
  EXPECT_FALSE(port().quorumOutside());
  EXPECT_EQ(port().failover(), 0s);
}

TEST_F(EnginePortOfNode, KnowsTheFactsButNoProblemBeforeTheStart) {
  engineReport().problem = CK_PROBLEM_UNREACHABLE;
  node.make();
  EXPECT_TRUE(port().quorumOutside());
  EXPECT_EQ(port().failover(), 5s);
  EXPECT_EQ(seen().name, "etcd");
  EXPECT_EQ(seen().problem, EngineProblem::None);
}

TEST_F(EnginePortOfNode, DistinguishesUnknownHoldersFromNoneAndFromMany) {
  node.startAll();
  EXPECT_EQ(seen().holders, std::nullopt);
  std::vector<std::uint64_t>& holders = engineReport().holders.emplace();
  EXPECT_EQ(seen().holders, std::vector<MemberId>());
  holders.resize(1000);
  std::iota(holders.rbegin(), holders.rend(), 1);
  const std::vector<MemberId> many = seen().holders.value();
  ASSERT_EQ(many.size(), 1000U);
  EXPECT_EQ(many.front(), MemberId(1));
  EXPECT_EQ(many.back(), MemberId(1000));
}

TEST_F(EnginePortOfNode, LogsAProblemOnceAndItsEnd) {
  node.startAll();
  engineReport().problem = CK_PROBLEM_FULL;
  engineReport().text = "etcd is full:\ncompact it";
  EXPECT_EQ(seen().text, "etcd is full:\\x0acompact it");
  EXPECT_TRUE(seen().needsOperator());
  EXPECT_EQ(node.log.count("problem=full"), 1U);
  engineReport().problem = CK_PROBLEM_NONE;
  EXPECT_EQ(seen().text, "");
  EXPECT_EQ(node.log.count("engine_problem_ended"), 1U);
}

TEST_F(EnginePortOfNode, AWarningStopsNoWritesAndAnUnknownCodeIsOther) {
  node.startAll();
  engineReport().problem = CK_PROBLEM_NEARLY_FULL;
  EXPECT_FALSE(seen().stopsWrites());
  engineReport().problem = 999;
  EXPECT_TRUE(seen().stopsWrites());
  EXPECT_EQ(seen().text, "etcd has a problem: other");
}

TEST_F(EnginePortOfNode, RefusesACommandThatTheEngineCannotTake) {
  engineReport().maxCommand = 4;
  node.startAll();
  std::vector<std::string> refusals;
  for (const char* command : {"four", "seven77"})
    port().propose(command, [&](CallOutcome outcome) {
      if (outcome.status == Status::Invalid) refusals.push_back(outcome.text);
    });
  node.settle();
  EXPECT_THAT(node.listener.commands, ElementsAre("four"));
  EXPECT_THAT(refusals, ElementsAre("the command has 7 bytes; allowed with etcd: 4"));
}

TEST_F(EnginePortOfNode, NobodyIsAVoterAndNoRoleIsLearner) {
  node.startAll();
  plugin().declareMembers({test::self.value, 12, 13}, {13});
  plugin().upcalls->role(plugin().cx, CK_ROLE_LEARNER, 2, 12);
  EXPECT_THAT(node.transport.onDemand, ::testing::IsSupersetOf({12U, 13U}));
  EXPECT_THAT(node.listener.roles, ElementsAre("follower 2"));
}

TEST_F(EnginePortOfNode, ThePluginLearnsWhichRunOfTheDirectoryThisIs) {
  node.make().startStore([](const Result<StoreImage>&) {});
  node.settle();
  node.stack->startTransport(test::self);
  node.stack->startConsensus({.kind = BootKind::Restart,
                              .cluster = ClusterId(5),
                              .local = {test::self, "here:1", ""},
                              .boot = 40,
                              .previousBoot = 30,
                              .restored = true});
  const LocalRun run = localRunOf(plugin().host);
  EXPECT_EQ(run.boot, 40U);
  EXPECT_EQ(run.previousBoot, 30U);
  EXPECT_TRUE(run.restored);
  EXPECT_FALSE(run.rehearsal);
}

}  // namespace
}  // namespace clusterkit
