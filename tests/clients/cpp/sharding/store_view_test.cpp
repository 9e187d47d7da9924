// What a store concludes from its map: its role, whether the map is stale, and whether it may stop.
#include "clients/cpp/sharding/store_view.hpp"

#include "clients/cpp/sharding/stop_progress.hpp"
#include "clients/cpp/sharding/store_part_fixture.hpp"

namespace clusterkit {
namespace {

using StoreViewTest = StorePartFixture;

TEST_F(StoreViewTest, KeepsTheFirstEpochAsPrimaryUntilAnotherStoreTakesOver) {
  enter(mapOf(servedBy(2, {kSelf})));
  enter(mapOf(servedBy(3, {kSelf, kSecond})));
  EXPECT_EQ(view_.primarySince(kPartition), Epoch(2));
  enter(mapOf(servedBy(4, {kSecond, kSelf})));
  EXPECT_EQ(view_.primarySince(kPartition), Epoch());
  enter(mapOf(servedBy(5, {kSelf})));
  EXPECT_EQ(view_.primarySince(kPartition), Epoch(5));
}

TEST_F(StoreViewTest, ForgetsItsEpochsWhenItServesAgain) {
  enter(mapOf(servedBy(9, {kSelf})));
  view_.stopServing();
  EXPECT_TRUE(view_.whyNotPrimary(kPartition));
  EXPECT_FALSE(view_.knows(kPartition));
  view_.startServing();
  enter(mapOf(servedBy(2, {kSelf})));
  EXPECT_EQ(view_.primarySince(kPartition), Epoch(2));
  EXPECT_FALSE(view_.whyNotPrimary(kPartition));
}

TEST_F(StoreViewTest, NamesTheAwaitedStoresWhenThereIsNoPrimary) {
  PartitionOwnership now = servedBy(2, {});
  now.waitsFor = {"b"};
  enter(mapOf(now));
  EXPECT_EQ(view_.whyNotPrimary(kPartition).value().reason, "partition-0 waits for the store of b");
}

TEST_F(StoreViewTest, IsNotInSyncWhileItCatchesUp) {
  EXPECT_TRUE(view_.isInSyncWhereOwner());
  enter(mapOf(servedBy(2, {kSecond}, {{kSelf, LogIndex(5)}})));
  EXPECT_FALSE(view_.isInSyncWhereOwner());
}

TEST(StaleMapWatch, FiresOnlyWhenNoMapFollowsANewerEpoch) {
  StaleMapWatch watch;
  for (int tick = 1; tick < kStoreTimeoutTicks; ++tick) {
    watch.sawNewerEpoch();
    EXPECT_FALSE(watch.tick());
  }
  EXPECT_TRUE(watch.tick());
  watch.onNewMap();
  for (int tick = 0; tick < 2 * kStoreTimeoutTicks; ++tick) EXPECT_FALSE(watch.tick());
}

class StopProgressTest : public StorePartFixture {
 protected:
  StopProgress progress(const PartitionOwnership& now) const { return stopProgressOf(store_, mapOf(now)); }

  StoppingStore store_{.member = kSelf, .serves = true};
};

TEST_F(StopProgressTest, IsDoneOnlyWhenTheStopIsKnownAndNoWriteIsLeft) {
  EXPECT_EQ(progress(servedBy(2, {kSecond})), StopProgress::Done);
  store_.hasWrites = true;
  EXPECT_EQ(progress(servedBy(2, {kSecond})), StopProgress::Waiting);
  store_.isRunning = true;
  EXPECT_EQ(progress(servedBy(2, {kSecond})), StopProgress::Unreported);
  store_.isCloseRefused = true;
  EXPECT_EQ(progress(servedBy(2, {kSecond})), StopProgress::Needed);
}

TEST_F(StopProgressTest, WaitsAsTheLastInSyncOwnerOnlyWhileACopyRuns) {
  const PartitionOwnership alone = servedBy(2, {kSelf});
  EXPECT_EQ(progress(alone), StopProgress::Needed);
  OwnershipMap map = mapOf(alone);
  map.partitions = {alone, servedBy(2, {kSelf}, {{kSecond, LogIndex(5)}})};
  EXPECT_EQ(stopProgressOf(store_, map), StopProgress::Waiting);
}

TEST_F(StopProgressTest, WaitsToLeaveTheInSyncSetUnlessItIsClosing) {
  OwnershipMap map = mapOf(servedBy(2, {kSecond, kSelf}));
  map.stores[kSecond] = {StoreState::Running};
  EXPECT_EQ(stopProgressOf(store_, map), StopProgress::Waiting);
  store_.isClosing = true;
  EXPECT_EQ(stopProgressOf(store_, map), StopProgress::Done);
}

}  // namespace
}  // namespace clusterkit
