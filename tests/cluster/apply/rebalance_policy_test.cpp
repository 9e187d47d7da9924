// The settings of rebalancing belong to the cluster: who may change them, when, and what a change does.
#include "cluster/model/rebalance_policy.hpp"

#include <gmock/gmock.h>

#include "cluster/apply/state_fixture.hpp"
#include "cluster/codec/command_codec.hpp"
#include "cluster/settings/policy_options.hpp"

namespace clusterkit {
namespace {

using testing::HasSubstr;

class RebalancePolicyStory : public StateFixture {
 protected:
  static SetRebalancePolicy only(std::uint32_t field, const RebalancePolicy& policy) {
    return {policy, {field}, {}};
  }
  const RebalancePolicy& policy() const { return *state().rebalancePolicy; }
  // Node 2 gets a copy of partition 0; node 1 has all.
  Outcome startMove(HandoffMode mode) { return run(plan({{PartitionId(0), owners({1, 2})}}, mode)); }

  void SetUp() override {
    ASSERT_TRUE(run(CreateCluster{clusterFacts(), upgraded(1), 1}).applied());
    ASSERT_TRUE(run(AddNode{upgraded(2), {}}).applied());
    ASSERT_TRUE(run(status(2, NodeStatus::Active)).applied());
  }

  static constexpr std::uint32_t kGrace = 2, kMaxMoves = 3, kHandoff = 4;
};

TEST_F(RebalancePolicyStory, IsKeptBySnapshotsAndCountsInTheHash) {
  const std::uint64_t before = stateHash(state());
  const Outcome outcome =
      run(SetRebalancePolicy{{1s, 2s, 3, HandoffMode::Safe, 4s, NoWholeOwner::Promote, 0}, {}, {}});
  ASSERT_TRUE(outcome.applied()) << outcome.message;
  EXPECT_EQ(policy(), (RebalancePolicy{1s, 2s, 3, HandoffMode::Safe, 4s, NoWholeOwner::Promote, index_}));
  EXPECT_EQ(outcome.version, index_);
  EXPECT_TRUE(isSafe(state()));
  EXPECT_NE(stateHash(state()), before);
  ClusterState other = state();
  other.rebalancePolicy->maxMoves = 4;
  EXPECT_NE(stateHash(state()), stateHash(other));
  const auto copy = readSnapshot(writeSnapshot(state()));
  ASSERT_TRUE(std::holds_alternative<ClusterState>(copy)) << std::get<SnapshotError>(copy).message;
  EXPECT_EQ(std::get<ClusterState>(copy).rebalancePolicy, state().rebalancePolicy);
}

TEST(FoundedWithAPolicy, ANewClusterHasItFromItsFirstEntryOn) {
  NodeSpec first = nodeSpec(1);
  first.version = versionWithLevel("0.2.0", 1);
  const auto found = [&first](const RebalancePolicy& policy) {
    const Command command{{}, {}, {}, CreateCluster{clusterFacts(), first, 1, policy}};
    const auto read = decodeCommand(encodeCommand(command));
    return apply(ClusterState(), LogIndex(1), Term(1), std::get<Command>(read));
  };
  EXPECT_EQ(found({.grace = 30s}).state.rebalancePolicy, (RebalancePolicy{.grace = 30s, .version = 1}));
  const ApplyResult refused = found({.maxMoves = 0});
  EXPECT_EQ(refused.outcome.code, OutcomeCode::InvalidArgument);
  EXPECT_FALSE(refused.state.exists());
}

TEST_F(RebalancePolicyStory, TwoOperatorsChangeDifferentValuesAndBothCount) {
  run(SetRebalancePolicy{});
  EXPECT_TRUE(run(only(kGrace, {.grace = 30s})).applied());
  EXPECT_TRUE(run(only(kMaxMoves, {.maxMoves = 2})).applied());
  EXPECT_EQ(policy(), (RebalancePolicy{.grace = 30s, .maxMoves = 2, .version = index_}));
}

TEST_F(RebalancePolicyStory, AChangeOfAnOlderVersionIsRefused) {
  const std::uint64_t first = run(SetRebalancePolicy{{}, {}, 0}).version;
  EXPECT_TRUE(run(SetRebalancePolicy{{.grace = 30s}, {kGrace}, first}).applied());
  const Outcome late = run(SetRebalancePolicy{{.grace = 5s}, {kGrace}, first});
  EXPECT_EQ(late.code, OutcomeCode::VersionConflict);
  EXPECT_EQ(late.version, policy().version);
  EXPECT_EQ(policy().grace, 30s);
  EXPECT_EQ(run(SetRebalancePolicy{{}, {}, 0}).code, OutcomeCode::VersionConflict)
      << "the leader's, too late";
}

TEST_F(RebalancePolicyStory, ValuesOutOfRangeAreRefusedByName) {
  const auto refusal = [this](const RebalancePolicy& policy) {
    const Outcome outcome = run(SetRebalancePolicy{policy, {}, {}});
    EXPECT_EQ(outcome.code, OutcomeCode::InvalidArgument);
    return outcome.message;
  };
  EXPECT_THAT(refusal({.delay = -1s}), HasSubstr("delay is out of range"));
  EXPECT_THAT(refusal({.grace = 25h}), HasSubstr("grace is out of range"));
  EXPECT_THAT(refusal({.maxMoves = 0}), HasSubstr("max_moves is out of range"));
  EXPECT_THAT(refusal({.handoffTimeout = 0s}), HasSubstr("handoff_timeout is out of range"));
  EXPECT_FALSE(state().rebalancePolicy);
  run(SetRebalancePolicy{});
  for (const std::uint32_t field : {0u, 12u})
    EXPECT_EQ(run(only(field, {})).code, OutcomeCode::InvalidArgument) << field;
}

// The command took "not found" for a version that has no such settings.
TEST_F(RebalancePolicyStory, OnlyAServiceThatIsThereCanBeFollowed) {
  run(SetRebalancePolicy{});
  const Outcome refusal = run(only(7, {.follow = "kv"}));
  EXPECT_EQ(refusal.code, OutcomeCode::InvalidArgument);
  EXPECT_EQ(refusal.message, "follow: there is no service 'kv'");
}

TEST_F(RebalancePolicyStory, AChangeOfOneValueNeedsAPolicy) {
  const Outcome refusal = run(only(kGrace, {}));
  EXPECT_EQ(refusal.code, OutcomeCode::RebalanceRunning);
  EXPECT_THAT(refusal.message, HasSubstr("the leader sets them"));
}

TEST_F(RebalancePolicyStory, HandoffStaysWhileARebalanceIsUnderWay) {
  run(SetRebalancePolicy{});
  const Outcome start = startMove(HandoffMode::Immediate);
  ASSERT_TRUE(start.applied()) << start.message;
  const Outcome refusal = run(only(kHandoff, {.handoff = HandoffMode::Safe}));
  EXPECT_EQ(refusal.code, OutcomeCode::RebalanceRunning);
  EXPECT_THAT(refusal.message, HasSubstr("wait for its end, or cancel it"));
  EXPECT_TRUE(run(only(kGrace, {.grace = 1s})).applied()) << "everything else may change";
  run(BeginMoves{start.index, {PartitionId(0)}});
  EXPECT_TRUE(run(only(kHandoff, {.handoff = HandoffMode::Safe})).applied());
}

// The plan was made just before the mode changed.
TEST_F(RebalancePolicyStory, ARebalanceOfAnotherModeIsNotStarted) {
  run(SetRebalancePolicy{{.handoff = HandoffMode::Acknowledged}, {}, {}});
  EXPECT_EQ(startMove(HandoffMode::Immediate).code, OutcomeCode::StalePlan);
  EXPECT_TRUE(startMove(HandoffMode::Acknowledged).applied());
}

TEST_F(RebalancePolicyStory, TheFirstOneMayComeWhileARebalanceOfItsModeRuns) {
  ASSERT_TRUE(startMove(HandoffMode::Acknowledged).applied());
  EXPECT_EQ(run(SetRebalancePolicy{}).code, OutcomeCode::RebalanceRunning);
  EXPECT_TRUE(run(SetRebalancePolicy{{.handoff = HandoffMode::Acknowledged}, {}, {}}).applied());
}

// A node of version 0.1.0 stops at a command or a word that it does not know.
TEST(RebalancePolicyBelowLevel1, NothingNewIsApplied) {
  const auto apply = [](std::vector<CommandBody> bodies) {
    StateBuilder builder{ClusterState()};
    Outcome last;
    std::uint64_t index = 0;
    for (CommandBody& body : bodies) {
      ++index;
      last = builder.apply(LogIndex(index), Term(1), {{MemberId(1), 1, index}, {}, {}, std::move(body)});
    }
    return last;
  };
  const CreateCluster old{clusterFacts(), nodeSpec(1)};
  EXPECT_EQ(apply({old, SetRebalancePolicy{}}).code, OutcomeCode::UpgradeNeeded);
  const StartRebalance safe{Epoch(1), RebalanceTrigger::Manual, {}, HandoffMode::Safe, {}};
  EXPECT_EQ(apply({old, safe}).code, OutcomeCode::UpgradeNeeded);
}

TEST(PolicyOptions, AreReadAsTheyAreWritten) {
  RebalancePolicy policy{1s, 2s, 3, HandoffMode::Safe, 4s, NoWholeOwner::Promote, 0};
  RebalancePolicy copy;
  for (std::size_t i = 0; i < kPolicyOptions; ++i) setPolicyText(copy, i, policyText(policy, i));
  EXPECT_EQ(copy, policy);
  RebalancePolicy defaults = policy;
  for (std::size_t i = 0; i < kPolicyOptions; ++i) setPolicyText(defaults, i, policyOptions()[i].fallback);
  EXPECT_EQ(defaults, (RebalancePolicy{.evenAfter = kDefaultEvenAfter,
                                       .strictZones = true,
                                       .massFailureGrace = 30min,
                                       .removeAfter = 72h}))
      << "the struct begins with the defaults of the configuration, but for what older versions lack";
}

}  // namespace
}  // namespace clusterkit
