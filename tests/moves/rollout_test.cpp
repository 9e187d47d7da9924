#include "controller/rebalancer.hpp"
#include "moves/tracked_fixture.hpp"

namespace clusterkit {
namespace {

using Rollout = TrackedFixture;

TEST_F(Rollout, TakesThePrimariesFromANodeWithoutTheProgramWhileAnotherOwnerIsStillCopying) {
  bootstrap(3, owners({3, 1, 2}));
  for (const int number : {2, 1}) must(hooksOf(number, {withCallbacks("kv", ++lastRun_)}));
  ASSERT_EQ(summary(), "listed 3 2, in sync 2 3, unlisted 1");

  Rebalancer rebalancer(RebalancePolicy(), {}, {});
  const FlapDamping damping;
  rebalancer.observe(state(), damping, MonotonicTime(1h));
  const std::optional<CommandBody> promotion = rebalancer.nextUrgent(state(), damping, MonotonicTime(1h));
  ASSERT_TRUE(promotion);
  must(*promotion);
  EXPECT_EQ(state().partitions->primaryOf(kFirst), member(2));
}

TEST_F(Rollout, GivesEveryNodeTimeToRecordAProgramThatIsAlreadyRunning) {
  bootstrap(3, owners({3, 1, 2}));
  RebalancePolicy before;
  before.handoff = HandoffMode::Acknowledged;
  must(SetRebalancePolicy{before});
  Rebalancer rebalancer(RebalancePolicy(), {}, {});
  const FlapDamping damping;
  const MonotonicTime start(1h);
  rebalancer.observe(state(), damping, start);

  must(SetRebalancePolicy{RebalancePolicy()});
  for (const int number : {1, 2}) {
    SetDataHooks command = hooksOf(number, {{hookNameOfProgram("store"), {++lastRun_}}});
    command.adopted = {lastRun_};
    must(command);
    rebalancer.observe(state(), damping, start);
  }
  EXPECT_FALSE(rebalancer.nextUrgent(state(), damping, start + 1s));
  EXPECT_TRUE(rebalancer.nextUrgent(state(), damping, start + 2s));
}

TEST_F(Rollout, LeavesTheOnlyCopyWithItsProgramUntilCopiesAreTracked) {
  bootstrap(4, owners({1}), 4);
  assign({{PartitionId(1), owners({2})}, {PartitionId(2), owners({3})}});
  const RebalancePlan plan{{{kFirst, owners({1}), owners({4, 1}), owners({1})}}};
  EXPECT_TRUE(canMoveAny(state(), plan));
  startProgram(1);
  ASSERT_FALSE(state().tracksCopies);
  EXPECT_FALSE(canMoveAny(state(), plan));
  for (const int number : {2, 3, 4}) startProgram(number);
  ASSERT_TRUE(state().tracksCopies);
  EXPECT_TRUE(canMoveAny(state(), plan));
}

}  // namespace
}  // namespace clusterkit
