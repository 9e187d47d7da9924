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

}  // namespace
}  // namespace clusterkit
