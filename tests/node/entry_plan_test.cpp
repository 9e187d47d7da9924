#include "node/entry_plan.hpp"

#include <gmock/gmock.h>

namespace clusterkit {
namespace {

using testing::ElementsAre;

TEST(EntryPlan, BootstrapsOnlyWhenTheNodeKnowsNoOtherNode) {
  EXPECT_EQ(chooseEntry({}), EntryKind::Bootstrap);
  EXPECT_EQ(chooseEntry({.seeds = {"a:1"}}), EntryKind::Join);
  EXPECT_EQ(chooseEntry({.formerPeers = {"a:1"}}), EntryKind::Join);
  EXPECT_EQ(chooseEntry({.rejoin = {"a:1"}}), EntryKind::RejoinOrBootstrap);
  EXPECT_EQ(chooseEntry({.seeds = {"a:1"}, .rejoin = {"b:1"}}), EntryKind::Join);
}

TEST(EntryPlan, FollowsTheDataDirectoryWhenTheConfigurationHasSeeds) {
  EXPECT_EQ(chooseEntry({.hasLog = true, .seeds = {"a:1"}}), EntryKind::Restart);
  EXPECT_EQ(chooseEntry({.isSuperseded = true, .hasLog = true, .seeds = {"a:1"}}), EntryKind::StayRetired);
}

TEST(EntryPlan, NeverLetsAFormerMemberBootstrap) {
  EXPECT_TRUE(planJoin({.seeds = {"a:1"}}, "n1").mayFound);
  EXPECT_FALSE(planJoin({.hasLostLog = true, .seeds = {"a:1"}}, "n1").mayFound);
  EXPECT_FALSE(planJoin({.seeds = {"a:1"}, .formerPeers = {"b:1"}}, "n1").mayFound);
}

TEST(EntryPlan, AsksEachSeedAndFormerPeerOnce) {
  const Joiner::Request request =
      planJoin({.seeds = {"a:1", "b:1"}, .rejoin = {"d:1"}, .formerPeers = {"b:1", "c:1"}}, "n1");
  EXPECT_THAT(request.seeds, ElementsAre("a:1", "b:1", "c:1"));
  EXPECT_EQ(request.formerId, "");
}

TEST(EntryPlan, AsksForItsOwnIdWhenItHasOnlyRejoinAddresses) {
  const Joiner::Request request = planJoin({.rejoin = {"a:1"}}, "n1");
  EXPECT_THAT(request.seeds, ElementsAre("a:1"));
  EXPECT_EQ(request.formerId, "n1");
  EXPECT_FALSE(request.mayFound);
}

}  // namespace
}  // namespace clusterkit
