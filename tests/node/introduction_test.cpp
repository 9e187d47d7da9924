#include "node/introduction.hpp"

#include <gmock/gmock.h>

#include "node/opened_node.hpp"

namespace clusterkit::test {
namespace {

using NodeIntroduction = OpenedNode;

TEST_F(NodeIntroduction, ClaimsOnlyTheClusterSettingsThatAreConfigured) {
  onLoop([this] {
    const Introduction introduction(startup_, *member_, settings_);
    settings_.cluster.name = "orders";
    EXPECT_THAT(introduction.joinRequest(), testing::Not(testing::HasSubstr("orders")));
    settings_.given.insert("cluster.name");
    EXPECT_THAT(introduction.joinRequest(), testing::HasSubstr("orders"));
  });
}

TEST_F(NodeIntroduction, NamesTheClusterOnceTheNodeHasOne) {
  onLoop([this] {
    const Introduction introduction(startup_, *member_, settings_);
    EXPECT_EQ(introduction.asker().cluster, ClusterId());
    startup_.identity().cluster = kCluster;
    EXPECT_EQ(introduction.asker().cluster, kCluster);
    EXPECT_THAT(introduction.joinRequest(), testing::HasSubstr(hex64(kCluster.value)));
  });
}

TEST_F(NodeIntroduction, TakesNewSeedsAtAReloadAndKnowsItsOwnAmongThem) {
  onLoop([this] {
    Introduction introduction(startup_, *member_, settings_);
    settings_.cluster.seeds = {{"127.0.0.1", 1}, {"127.0.0.1", 2}};
    EXPECT_TRUE(introduction.seeds().empty());
    EXPECT_TRUE(introduction.reloadSeeds());
    EXPECT_FALSE(introduction.reloadSeeds());
    EXPECT_THAT(introduction.otherSeeds(), testing::ElementsAre("127.0.0.1:2"));
  });
}

}  // namespace
}  // namespace clusterkit::test
