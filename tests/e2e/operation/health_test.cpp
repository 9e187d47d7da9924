// What a node says when something is wrong that is not its own death.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;

TEST(Health, ANodeThatIsCutOffSaysSoEverywhere) {
  TestCluster cluster;
  cluster.startThree();
  TestNode& alone = cluster.follower();
  const auto ask = [&](const std::string& command) {
    return runToEnd({cliPath(), "--address", alone.address(), command});
  };
  for (const char* command : {"nodes", "status"}) EXPECT_EQ(ask(command).exitCode, 0) << command;
  for (TestNode* node : cluster.running())
    if (node != &alone) node->process().signal(SIGSTOP);
  ASSERT_TRUE(eventually([&] { return ask("nodes").exitCode == 1; }));
  for (const char* command : {"nodes", "status"}) {
    const Finished said = ask(command);
    EXPECT_EQ(said.exitCode, 1);
    EXPECT_THAT(said.output, HasSubstr("knows no leader: this is its last known state"));
    EXPECT_THAT(said.output, HasSubstr(alone.id())) << "what it knows is shown all the same";
  }
  EXPECT_THAT(ask("nodes").output, HasSubstr("no_response"));
  EXPECT_THAT(ask("partitions").output,
              testing::AllOf(HasSubstr("the last known owners"), testing::Not(HasSubstr("active"))));
  EXPECT_THAT(alone.get("/v1/status").body, HasSubstr(R"("health":"critical")"));
  EXPECT_THAT(alone.get("/nodes").body, HasSubstr(R"("has_leader":false,"age_ms":)"));
  EXPECT_THAT(alone.get("/health/detailed").body, HasSubstr("no leader is known"));
  for (TestNode* node : cluster.running()) node->process().signal(SIGCONT);
  EXPECT_TRUE(eventually([&] { return ask("nodes").exitCode == 0; }));
}

// The others commit what its clients write, and it cannot read that in its own log.
TEST(Health, AFullDiskOfOneNodeHoldsNoClientUpAndIsNamedByTheOthers) {
  TestCluster cluster;
  for (int i = 0; i < 2; ++i) cluster.addStarted();
  TestNode& full =
      cluster.addStarted({{"plugins.store", "memory"}, {"store.full_at", "80"}, {"store.full_for", "60s"}});
  ASSERT_TRUE(eventually([&] { return cluster.allActive(3); }));
  const auto named = [&] {
    return cluster.node(1).get("/health/detailed").body.find("the disk of node " + full.id() + " is full") !=
           std::string::npos;
  };
  for (int i = 0; i < 400 && !named(); ++i)
    ASSERT_EQ(full.put("k/" + std::to_string(i), "v").status, 200) << i;
  ASSERT_TRUE(eventually(named));
  EXPECT_EQ(full.put("meanwhile", "v").status, 200);
  EXPECT_EQ(cluster.node(1).value("meanwhile"), "v");
  EXPECT_THAT(
      cluster.node(1).send({.method = "POST", .target = "/v1/consensus/transfer?to=" + full.id()}).body,
      testing::HasSubstr("the disk of " + full.id() + " is full"));
}

}  // namespace
}  // namespace clusterkit::test
