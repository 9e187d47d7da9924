// A leader on older data raises the level, unless it reaches a member that could not follow.
#include "controller/migration.hpp"

#include <gtest/gtest.h>

#include <set>

#include "cluster/apply/apply.hpp"
#include "cluster/codec/upgrade.hpp"
#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

// Node 1 leads a cluster of three nodes, which have all run the version of one level.
class MigratingLeader : public testing::Test {
 protected:
  void createAt(FeatureLevel level) {
    ClusterFacts facts;
    facts.id = ClusterId(7);
    facts.name = "old";
    facts.partitionCount = 8;
    run(CreateCluster{facts, specOf(1, level), level});
    for (const std::uint64_t node : {2, 3}) run(AddNode{specOf(node, level), {}});
  }
  void upgrade(std::uint64_t node) {
    NodeSpec spec = specOf(node, kNewestLevel);
    ++spec.boot;
    run(RejoinNode{spec, {}});
  }
  // Applies the rise, if there is one, and returns the member that is to lead instead.
  MemberId stepAt(Duration time) {
    const auto isReachable = [this](MemberId member) { return reachable_.contains(member.value); };
    const Migration::Step step = migration_.next(builder_.state(), isReachable, MonotonicTime() + time);
    if (step.rise) run(*step.rise);
    return step.successor;
  }
  FeatureLevel level() const { return builder_.state().level; }

  static constexpr Duration kTimeout = Migration::kMemberTimeout, kJustBefore = kTimeout - Duration(1);
  std::set<std::uint64_t> reachable_;
  std::string lastCommand_;

 private:
  static NodeSpec specOf(std::uint64_t node, FeatureLevel level) {
    NodeSpec spec = test::ClusterSim::spec(node);
    spec.version = versionWithLevel("0.1.0", level);
    return spec;
  }
  void run(CommandBody body) {
    lastCommand_ = commandName(body);
    Command command;
    command.body = std::move(body);
    const Outcome outcome =
        builder_.apply(LogIndex(builder_.state().appliedIndex.value + 1), Term(1), command);
    ASSERT_TRUE(outcome.applied()) << outcome.message;
  }

  StateBuilder builder_{ClusterState()};
  Migration migration_{MemberId(1), MonotonicTime()};
};

class MigratingLeaderAt : public MigratingLeader, public testing::WithParamInterface<FeatureLevel> {};

TEST_P(MigratingLeaderAt, RaisesTheLevelAtOnceWhenAllMembersAreUpgraded) {
  createAt(GetParam());
  for (const std::uint64_t node : {1, 2, 3}) upgrade(node);
  stepAt({});
  EXPECT_EQ(level(), kOldestLiveLevel);
  EXPECT_EQ(lastCommand_, RaiseLevel::name);
}

TEST_P(MigratingLeaderAt, WaitsBrieflyForADeadMember) {
  createAt(GetParam());
  for (const std::uint64_t node : {1, 2}) upgrade(node);
  reachable_ = {2};
  stepAt(kJustBefore);
  EXPECT_EQ(level(), GetParam());
  stepAt(kTimeout);
  EXPECT_EQ(level(), kOldestLiveLevel);
}

INSTANTIATE_TEST_SUITE_P(EachOlderLevel, MigratingLeaderAt,
                         testing::Range<FeatureLevel>(0, kOldestLiveLevel));

TEST_F(MigratingLeader, HandsOverToAnOlderMemberThatItReaches) {
  createAt(4);
  upgrade(1);
  reachable_ = {3};
  EXPECT_EQ(stepAt(kJustBefore), MemberId());
  EXPECT_EQ(stepAt(kTimeout), MemberId(3));
  EXPECT_EQ(stepAt(kTimeout + kJustBefore), MemberId());
  EXPECT_EQ(stepAt(100 * kTimeout), MemberId(3));
  EXPECT_EQ(level(), 4U);
}

TEST_F(MigratingLeader, DoesNotTakeABrokenLinkForADeadMember) {
  createAt(4);
  for (const std::uint64_t node : {1, 2}) upgrade(node);
  reachable_ = {3};
  stepAt(2 * kTimeout);
  reachable_ = {};
  stepAt(2 * kTimeout + kJustBefore);
  EXPECT_EQ(level(), 4U);
  stepAt(3 * kTimeout);
  EXPECT_EQ(level(), kOldestLiveLevel);
}

TEST_F(MigratingLeader, WaitsForItsOwnAnnouncement) {
  createAt(4);
  for (const std::uint64_t node : {2, 3}) upgrade(node);
  EXPECT_EQ(stepAt(2 * kTimeout), MemberId());
  EXPECT_EQ(level(), 4U);
}

}  // namespace
}  // namespace clusterkit
