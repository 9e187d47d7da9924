// The primaries of a real cluster: they go back after restarts, and stay where an operator pins them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

Finished askedAt(const TestNode& node, std::vector<std::string> words) {
  words.insert(words.begin(), {cliPath(), "--address", node.address()});
  return runToEnd(words);
}

bool hasEvenPrimaries(const TestNode& asked) {
  std::map<std::string, int> primaries;
  for (const auto& [partition, owners] : asked.owners()) ++primaries[owners.front()];
  return primaries.size() == 3 &&
         std::ranges::all_of(primaries, [](const auto& node) { return node.second >= 21; });
}

void restartOneByOne(TestCluster& cluster) {
  for (std::size_t number = 1; number <= 3; ++number) {
    TestNode& node = cluster.node(number);
    const auto lives = [&] { return node.json("/v1/nodes/" + node.id())->optValue<int>("incarnation", 0); };
    const int before = lives();
    ASSERT_EQ(node.stop(), 0);
    node.start();
    ASSERT_TRUE(eventually([&] { return node.ready() && lives() > before && cluster.allActive(3); }));
  }
}

TEST(Primaries, ARollingRestartEndsEvenAndAPinHolds) {
  TestCluster cluster(Settings{{"rebalance.grace", "10m"}});
  cluster.startThree();
  const TestNode& asked = cluster.node(1);
  EXPECT_EQ(asked.json("/v1/rebalance/settings")->optValue<std::string>("even_after", ""), "1m");
  ASSERT_EQ(askedAt(asked, {"rebalance", "settings", "even_after=0s"}).exitCode, 0);
  restartOneByOne(cluster);
  Finished check{};
  EXPECT_TRUE(eventually([&] {
    check = askedAt(asked, {"check"});
    return check.output.find("the primaries are uneven (") != std::string::npos;
  })) << check.output;
  EXPECT_EQ(check.exitCode, 1);
  EXPECT_THAT(check.output, testing::HasSubstr("node-3 has 0 instead of 2"));

  ASSERT_EQ(askedAt(asked, {"rebalance", "settings", "even_after=1s"}).exitCode, 0);
  EXPECT_TRUE(eventually([&] { return hasEvenPrimaries(asked); }));

  const std::string replica = asked.owners().at("partition-5").back();
  ASSERT_EQ(askedAt(asked, {"move", "partition-5", replica}).exitCode, 0);
  const auto isPinnedAndEven = [&] {
    return hasEvenPrimaries(asked) && asked.owners()["partition-5"].at(0) == replica;
  };
  EXPECT_TRUE(eventually(isPinnedAndEven));
  restartOneByOne(cluster);
  EXPECT_TRUE(eventually(isPinnedAndEven));
  EXPECT_TRUE(eventually([&] { return (check = askedAt(asked, {"check"})).exitCode == 0; })) << check.output;
}

}  // namespace
}  // namespace clusterkit::test
