// A start with a marker is complete only if the marker is the one that the previous start left.
#include "application/hooked_servers.hpp"

namespace clusterkit::test {
namespace {

class StartMarkers : public testing::Test {
 protected:
  using enum StartVerdict;

  // The volume of node n has the token n.
  StartMarkers() {
    for (const std::uint64_t n : {1, 2, 3}) {
      EXPECT_EQ(start(n, 0, n, StoredData::Complete), Complete);
      cluster.work(1s);
    }
    cluster.write(1);
  }
  StartVerdict announce(const AnnounceStart& command) {
    const Outcome outcome = cluster.apply(command);
    EXPECT_TRUE(outcome.applied()) << outcome.message;
    return static_cast<StartVerdict>(outcome.version);
  }
  StartVerdict start(std::uint64_t n, std::uint64_t marker, std::uint64_t next,
                     StoredData data = StoredData::Incomplete) {
    const StartVerdict verdict = announce({cluster.spec(n).id, "kv", "kv", data, marker, next});
    cluster.pass(n);
    cluster.must(VerifyStore{cluster.member(n), cluster.node(n).spec.boot});
    return verdict;
  }
  void cutPower() {
    cluster.must(AnnounceLeader{cluster.member(3)});
    cluster.must(AnnounceLeader{cluster.member(1)});
    for (const std::uint64_t n : {1, 2, 3}) cluster.fail(n);
  }
  void rejoinWithNewDirectory(std::uint64_t n, std::uint64_t member) {
    NodeSpec spec = cluster.spec(n);
    spec.member = MemberId(member);
    spec.version = cluster.node(1).spec.version;
    cluster.must(AddNode{spec, {}});
  }

  HookedServers cluster;
};

TEST_F(StartMarkers, KeepAnEmptyServerFromOverrulingIntactOnesAfterAPowerCut) {
  cutPower();
  cluster.data[1].clear();
  EXPECT_EQ(start(1, 0, 11), NoMarker);
  EXPECT_THAT(writeOrder(cluster.state(), PartitionId(0)), testing::IsEmpty());
  EXPECT_EQ(start(2, 2, 12), Complete);
  EXPECT_TRUE(cluster.isInSync(2, PartitionId(0)));
  EXPECT_EQ(start(3, 3, 13), Complete);
  cluster.work(2s);
  cluster.expectEverywhere({1});
}

TEST_F(StartMarkers, DoNotPutAServerBackInSyncAtItsSecondStart) {
  cutPower();
  cluster.data[1].clear();
  EXPECT_EQ(start(1, 0, 11), NoMarker);
  EXPECT_EQ(start(1, 11, 21), Complete);
  EXPECT_THAT(writeOrder(cluster.state(), PartitionId(0)), testing::IsEmpty());
  for (const std::uint64_t n : {2, 3}) start(n, n, 10 + n);
  cluster.work(2s);
  cluster.expectEverywhere({1});
}

TEST_F(StartMarkers, RefuseAnOldVolumeAndThatOfAnotherMachine) {
  EXPECT_EQ(start(1, 1, 11), Complete);
  EXPECT_EQ(start(1, 1, 21), OtherMarker);
  EXPECT_EQ(start(1, 2, 31), OtherMarker);
}

TEST_F(StartMarkers, GiveARepeatedAnnouncementTheFirstVerdict) {
  for (int attempt = 0; attempt < 3; ++attempt) {
    EXPECT_EQ(start(1, 1, 11), Complete);
    EXPECT_EQ(start(2, 0, 12), NoMarker);
    EXPECT_EQ(start(3, 9, 13), OtherMarker);
  }
}

TEST_F(StartMarkers, EndWithAStartThatHasNone) {
  cluster.starting(1, StoredData::Complete);
  EXPECT_EQ(start(1, 1, 11), NoRecord);
}

TEST_F(StartMarkers, OutliveTheRegistrationAndARestartOfTheNode) {
  cluster.restart(2);
  cluster.offer(2);
  EXPECT_EQ(announce({"node-2", "kv", "another-id", StoredData::Incomplete, 2, 12}), Complete);
}

TEST_F(StartMarkers, OutliveTheDataDirectoryOfTheNode) {
  cluster.kill(3);
  cluster.run(4s);
  rejoinWithNewDirectory(3, 33);
  EXPECT_EQ(announce({"node-3", "kv", "kv", StoredData::Incomplete, 3, 13}), Complete);
}

TEST_F(StartMarkers, OutliveARestoreThatRemovesTheNode) {
  cluster.restoreFrom(cluster.state(), false);
  ASSERT_EQ(cluster.state().findNode("node-3"), nullptr);
  rejoinWithNewDirectory(3, 33);
  EXPECT_EQ(announce({"node-3", "kv", "kv", StoredData::Incomplete, 3, 13}), Complete);
}

TEST_F(StartMarkers, NeverSayThatANewServerIsEmpty) {
  cluster.add(4);
  EXPECT_EQ(start(4, 0, 4), NoRecord);
  EXPECT_EQ(cluster.node(4).serverData, ServerData::Unknown);
}

TEST_F(StartMarkers, AreLimitedWithoutLosingThatOfTheFollowedService) {
  for (std::uint32_t number = 0; number < 2 * kMaxStartMarkers; ++number) {
    const std::string name = "other-" + std::to_string(number);
    cluster.publish(1, name, "", 1000 + number);
    announce({"node-1", name, name, StoredData::Incomplete, 0, 100 + number});
  }
  EXPECT_THAT(cluster.node(1).startMarkers, testing::SizeIs(kMaxStartMarkers));
  EXPECT_EQ(start(1, 1, 11), Complete);
}

TEST(StartMarkersInAnOlderCluster, AreRefused) {
  HookedServers cluster(3, HookedServers::Joins::AfterSafe, 6);
  EXPECT_EQ(cluster.apply(AnnounceStart{"node-1", "kv", "kv", StoredData::Complete, 0, 1}).code,
            OutcomeCode::UpgradeNeeded);
}

}  // namespace
}  // namespace clusterkit::test
