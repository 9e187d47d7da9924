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

}  // namespace
}  // namespace clusterkit
