#include <gtest/gtest.h>

#include <cstdlib>
#include <sstream>

#include "simulation/gray/gray_run.hpp"
#include "simulation/simulation.hpp"

namespace clusterkit::sim {
namespace {

SeedResult simulateQuietly(std::uint64_t seed) {
  std::ostringstream steps;
  return simulate(seed, steps);
}

TEST(Simulation, OneSeedIsOneHistory) {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    const SeedResult once = simulateQuietly(seed), again = simulateQuietly(seed);
    EXPECT_EQ(once.traceHash, again.traceHash) << "seed " << seed;
    EXPECT_EQ(once.events, again.events) << "seed " << seed;
    EXPECT_NE(once.traceHash, simulateQuietly(seed + 1000).traceHash);
  }
}

// What runs before a seed must not matter, or a failure could not be run again for itself.
TEST(Simulation, AHistoryDoesNotDependOnWhatRanBeforeIt) {
  const std::uint64_t hash = simulateQuietly(9).traceHash;
  simulateQuietly(10);
  EXPECT_EQ(simulateQuietly(9).traceHash, hash);
}

TEST(Simulation, RepeatsAGrayRunWithoutTheOrdinaryRunOfItsSeed) {
  std::ostringstream steps;
  const SeedResult once = simulateGray(kGraySeedInterval, steps),
                   again = simulateGray(kGraySeedInterval, steps);
  EXPECT_FALSE(once.violation) << steps.str();
  EXPECT_EQ(once.traceHash, again.traceHash);
  EXPECT_EQ(simulateQuietly(kGraySeedInterval).gray, once.gray);
}

// Fails when the seed breaks an invariant.
SeedResult expectHolds(std::uint64_t seed, Backend backend = Backend::Raft) {
  std::ostringstream steps;
  const SeedResult r = simulate(seed, steps, Trace::Echo::Silent, backend);
  if (r.violation)
    ADD_FAILURE() << steps.str() << "seed " << seed << " broke " << r.violation->invariant << ": "
                  << r.violation->detail << "\nagain: scripts/sim --seeds 1 --seed " << seed << " --trace"
                  << (backend == Backend::Etcd ? " --consensus etcd" : "")
                  << (backend == Backend::Swap ? " --consensus swap" : "");
  return r;
}

TEST(SimulationOnEtcd, OneSeedIsOneHistory) {
  EXPECT_EQ(expectHolds(4, Backend::Etcd).traceHash, expectHolds(4, Backend::Etcd).traceHash);
}

TEST(SimulationOnEtcd, EveryPromiseHoldsUnderAllFaultsAndProgressReturns) {
  constexpr std::uint64_t seeds = CLUSTERKIT_SIM_ETCD_SEEDS;
  SeedResult sum;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) sum.add(expectHolds(seed, Backend::Etcd));
  EXPECT_LE(sum.tooHard, sum.histories / 1000) << "of " << sum.histories << " histories; they prove nothing";
  if (seeds < 100) return;
  EXPECT_GT(sum.answered, 50 * seeds);
  EXPECT_GT(sum.terms, 2 * seeds);
  EXPECT_GT(sum.grants, seeds);
  EXPECT_GT(sum.stoppedByRewinds, seeds / 10);
  for (std::size_t fault = 0; fault < kEngineFaults; ++fault)
    EXPECT_GT(sum.injectedInEngine[fault], seeds / 10) << name(static_cast<EngineFault>(fault));
  if (seeds < kGraySeedInterval * kGrayFaults) return;
  for (const std::size_t runs : sum.gray) EXPECT_GT(runs, 0u);
}

TEST(SimulationOfLockQueues, NeverHasTwoHoldersAndGrantsNothingAfterARefusal) {
  constexpr std::uint64_t seeds = CLUSTERKIT_SIM_ETCD_SEEDS / 4;
  std::size_t locks = 0;
  for (std::uint64_t seed = 1, runs = 0; runs < seeds; ++seed) {
    Plan plan(seed, seed % 4 == 0 ? Backend::Etcd : Backend::Raft);
    if (!plan.duties || plan.mixesVersions) continue;
    plan.waitsForLocks = true;
    std::ostringstream steps;
    const SeedResult run = simulate(plan, steps);
    ASSERT_FALSE(run.violation) << steps.str() << "seed " << seed << ": " << run.violation->detail;
    locks += run.locks;
    ++runs;
  }
  EXPECT_GT(locks, seeds);
}

TEST(SimulationOfSwaps, KeepsEveryInvariantAndFinishesEachChange) {
  constexpr std::uint64_t seeds = CLUSTERKIT_SIM_ETCD_SEEDS / 4;
  SeedResult sum;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) sum.add(expectHolds(seed, Backend::Swap));
  EXPECT_GE(sum.swaps, seeds / 2);
}

// Each shard is a test of its own, so that ctest can spread them over the cores.
class SimulatedSeeds : public testing::TestWithParam<std::uint64_t> {};

TEST_P(SimulatedSeeds, EveryPromiseHoldsUnderAllFaultsAndProgressReturns) {
  constexpr std::uint64_t seeds = CLUSTERKIT_SIM_SEEDS;
  const std::uint64_t first = 1 + GetParam() * seeds;
  SeedResult sum;
  for (std::uint64_t seed = first; seed < first + seeds; ++seed) sum.add(expectHolds(seed));
  EXPECT_LE(sum.tooHard, sum.histories / 1000) << "of " << sum.histories << " histories; they prove nothing";
  if (seeds < 100) return;
  // A simulation in which nothing happens finds nothing.
  EXPECT_GT(sum.answered, 50 * seeds);
  EXPECT_GT(sum.terms, 2 * seeds);
  EXPECT_GT(sum.changes, seeds / 2);
  EXPECT_GT(sum.transfers, seeds / 4);
  EXPECT_GT(sum.upgrades, seeds / 10);
  EXPECT_GT(sum.migrations, seeds / 20);
  EXPECT_GT(sum.deliveries, 10 * seeds);
  EXPECT_GT(sum.orders, seeds / 10);
  EXPECT_GT(sum.locks, seeds / 10);
  EXPECT_GT(sum.transactions, seeds);
  EXPECT_GT(sum.grants, seeds);
  EXPECT_GT(sum.fenced, seeds / 20);
  EXPECT_GT(sum.confirmed, 50 * seeds);
  if (seeds < 1000) return;
  for (std::size_t fault = 0; fault < kFaults; ++fault)
    EXPECT_GT(sum.injected[fault], seeds / 10) << name(static_cast<Fault>(fault));
  for (const std::size_t flipped : sum.flipped) EXPECT_GT(flipped, seeds / 100);
  for (std::size_t fault = 0; fault < static_cast<std::size_t>(GrayFault::EngineCutOff); ++fault)
    EXPECT_GT(sum.gray[fault], seeds / 200) << name(static_cast<GrayFault>(fault));
}

INSTANTIATE_TEST_SUITE_P(Shards, SimulatedSeeds, testing::Range<std::uint64_t>(0, 2));

}  // namespace
}  // namespace clusterkit::sim
