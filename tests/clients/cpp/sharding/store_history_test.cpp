// Tests that no acknowledged write is lost, whatever happens to nodes, stores and messages: client histories
// are linearizable, and in the end every owner has all data.
#include <gtest/gtest.h>

#include "clients/cpp/sharding/store_world.hpp"
#include "simulation/invariants/linearizability.hpp"
#include "support/sampling.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

std::uint64_t numberFromEnvironment(const char* variable, std::uint64_t otherwise) {
  const char* text = std::getenv(variable);
  return text != nullptr ? std::stoull(text) : otherwise;
}

const std::uint64_t kSeeds =
    numberFromEnvironment("CLUSTERKIT_STORE_SEEDS", test::sampled(6u, 100u));  // of each kind
const std::uint64_t kFirstSeed = numberFromEnvironment("CLUSTERKIT_STORE_SEED", 1);

struct Trouble {
  const char* name;
  StorePlan plan;
  Duration time = 8s;  // of faults

  friend void PrintTo(const Trouble& trouble, std::ostream* out) { *out << trouble.name; }
};

class StoreHistory : public ::testing::TestWithParam<Trouble> {};

TEST_P(StoreHistory, IsLinearizableAndEveryOwnerHasEverythingInTheEnd) {
  const StorePlan& plan = GetParam().plan;
  std::uint64_t writes = 0;
  for (std::uint64_t seed = kFirstSeed; seed < kFirstSeed + kSeeds; ++seed) {
    StoreWorld world(seed, plan);
    ASSERT_EQ(world.run(GetParam().time), "") << "seed " << seed;
    writes += world.clients().answered();
    if (plan.losesAll) continue;
    ASSERT_EQ(world.clients().overruled(), 0u) << "seed " << seed;
    for (const auto& [key, history] : world.clients().histories())
      ASSERT_NE(sim::check(history), sim::Linearizability::Broken) << key << ", seed " << seed;
  }
  EXPECT_GT(writes, kSeeds * 40) << "hardly anything was written";
}

const Trouble kEverydayTroubles[] = {
    {"Peace", {}},
    {"MovesOfPartitions", {.nodes = 4, .moves = 2}},
    {"CleanStopsWithClientsThatWriteThemselves",
     {.nodes = 4,
      .suspicions = 0.2,
      .moves = 1,
      .clients = StoreClients::Way::ToAllOwners,
      .cleanStops = 0.5}},
    {"CrashesOfNodes", {.crashes = 0.5}},
    {"CrashesOfStoresAlone", {.storesAlone = 0.7}},
    {"LossOfData", {.losses = 0.5, .moves = 0.5}},
    {"FalseSuspicions", {.suspicions = 1, .messageLoss = 0.05}},
    {"Everything",
     {.nodes = 4,
      .partitions = 3,
      .crashes = 0.2,
      .losses = 0.2,
      .suspicions = 0.3,
      .moves = 1,
      .storesAlone = 0.2,
      .messageLoss = 0.05}},
    {"EverythingAtTheOldestLiveLevel",
     {.nodes = 4,
      .crashes = 0.2,
      .losses = 0.2,
      .suspicions = 0.3,
      .moves = 1,
      .storesAlone = 0.2,
      .messageLoss = 0.05,
      .level = kOldestLiveLevel}},
    {"ThreeCopies",
     {.nodes = 4,
      .partitions = 1,
      .replicas = 3,
      .crashes = 0.3,
      .losses = 0.2,
      .suspicions = 0.3,
      .moves = 1,
      .messageLoss = 0.02}},
    {"ClientsThatWriteThemselves",
     {.crashes = 0.3,
      .losses = 0.2,
      .suspicions = 0.3,
      .moves = 0.5,
      .messageLoss = 0.02,
      .clients = StoreClients::Way::ToAllOwners}},
    {"BrokenDisksAndLinks", {.replicas = 3, .moves = 0.3, .brokenDisks = 0.2, .cuts = 0.4}, 16s},
    {"SlowCopies",
     {.nodes = 4, .partitions = 1, .keys = 300, .moves = 4, .removals = 0.3, .slowCopies = 0.02},
     16s},
};

const Trouble kDisasters[] = {
    {"LostFolders", {.losses = 0.2, .suspicions = 0.3, .moves = 0.5, .lostDirectories = 0.4}, 16s},
    {"UnmountedVolumes",
     {.partitions = 4, .suspicions = 1, .moves = 0.5, .storesAlone = 0.2, .unmounts = 0.5},
     20s},
    {"LostFoldersWithOneCopy", {.replicas = 1, .moves = 0.5, .lostDirectories = 0.4}, 16s},
    {"Restores", {.nodes = 5, .suspicions = 0.5, .moves = 1, .restores = 0.1}, 20s},
    {"Recoveries", {.replicas = 3, .suspicions = 0.5, .recoveries = 0.1, .messageLoss = 0.02}, 20s},
    {"NewClusters", {.nodes = 4, .suspicions = 0.3, .moves = 1, .newClusters = 0.1}, 20s},
    {"AllAtOnce",
     {.nodes = 4,
      .crashes = 0.1,
      .losses = 0.2,
      .suspicions = 0.3,
      .moves = 1,
      .storesAlone = 0.1,
      .brokenDisks = 0.05,
      .cuts = 0.05,
      .lostDirectories = 0.1,
      .removals = 0.05,
      .restores = 0.05,
      .recoveries = 0.05,
      .newClusters = 0.03,
      .messageLoss = 0.03},
     30s},
    {"AllAtOnceWithClientsThatWriteThemselves",
     {.losses = 0.2,
      .suspicions = 0.3,
      .moves = 0.5,
      .lostDirectories = 0.1,
      .restores = 0.1,
      .clients = StoreClients::Way::ToAllOwners},
     20s},
    {"AllAtOnceAndTooManyLostDisks",
     {.nodes = 4,
      .keys = 30,
      .crashes = 0.1,
      .losses = 0.3,
      .suspicions = 0.5,
      .moves = 1,
      .lostDirectories = 0.15,
      .restores = 0.05,
      .recoveries = 0.05,
      .newClusters = 0.03,
      .messageLoss = 0.03,
      .losesAll = true},
     30s},
};

const Trouble kTroublesOfCounters[] = {
    {"Moves", {.nodes = 4, .replicas = 3, .moves = 4, .counters = 2}},
    {"IsolatedPrimaries", {.partitions = 1, .replicas = 3, .isolations = 0.5, .counters = 1}, 20s},
    {"OneWayCuts", {.nodes = 4, .replicas = 3, .moves = 1, .oneWayCuts = 0.2, .counters = 2}, 16s},
    {"CleanStops", {.replicas = 3, .moves = 1, .cleanStops = 0.5, .counters = 2}},
    {"Everything",
     {.nodes = 4,
      .replicas = 3,
      .crashes = 0.1,
      .losses = 0.1,
      .suspicions = 0.5,
      .moves = 2,
      .storesAlone = 0.1,
      .cuts = 0.05,
      .messageLoss = 0.03,
      .oneWayCuts = 0.1,
      .cleanStops = 0.1,
      .counters = 2},
     16s},
};

const auto kName = [](const auto& kind) { return std::string(kind.param.name); };
INSTANTIATE_TEST_SUITE_P(Under, StoreHistory, ::testing::ValuesIn(kEverydayTroubles), kName);
INSTANTIATE_TEST_SUITE_P(After, StoreHistory, ::testing::ValuesIn(kDisasters), kName);
INSTANTIATE_TEST_SUITE_P(Counting, StoreHistory, ::testing::ValuesIn(kTroublesOfCounters), kName);

// A caller cannot repeat an update whose outcome is unknown. That takes two moves during one update.
TEST(StoreMoves, LeaveHardlyAnyUpdateInDoubt) {
  std::size_t done = 0, unknown = 0;
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    StoreWorld world(seed, {.nodes = 4, .moves = 2, .counters = 2, .hastyUpdates = 0});
    ASSERT_EQ(world.run(8s), "") << "seed " << seed;
    done += world.counters().countOf(StoreResult::Code::Done);
    unknown += world.counters().countOf(StoreResult::Code::Unknown);
  }
  EXPECT_LT(unknown * 300, done);
}

// The stores' marks say who has everything: the operator is needed only when a disaster meets another one.
TEST(StoreRestores, GoOnByThemselvesWhenNoStoreHasLostAnything) {
  int promotions = 0;
  const auto seeds = test::sampled(20u, 100u);
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    StoreWorld world(seed, {.nodes = 4, .suspicions = 0.3, .moves = 1, .restores = 0.1});
    ASSERT_EQ(world.run(10s), "") << "seed " << seed;
    promotions += world.promotions();
  }
  EXPECT_LE(promotions, static_cast<int>(seeds / 20));
}

// A primary forwards a write, gets it back, and forwards it to a store that missed the epoch in between.
TEST(StoreMoves, AWriteThatIsHandedOnTwiceIsAcknowledgedWithAVersionThatAllOwnersHave) {
  StoreWorld world(
      1225, {.nodes = 4, .partitions = 1, .keys = 300, .moves = 4, .removals = 0.3, .slowCopies = 0.02});
  EXPECT_EQ(world.run(16s), "");
}

// Without that, one request in 45 fails here.
TEST(StoreMoves, AWriteUnderWayIsFinishedByTheNextPrimary) {
  std::uint64_t writes = 0, unknown = 0;
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    StoreWorld world(seed, {.nodes = 4, .keys = 100, .moves = 2});
    world.clients().useLongDeadlines();
    ASSERT_EQ(world.run(8s), "") << "seed " << seed;
    writes += world.clients().answered();
    unknown += world.clients().unknown();
  }
  EXPECT_LT(unknown * 300, writes);  // only where another write came in between
}

}  // namespace
}  // namespace clusterkit
