// Where a node looks for those that it does not hear.
#include "join/peer_scan_round.hpp"

#include <gmock/gmock.h>

#include <map>
#include <set>

#include "cluster/apply/state_fixture.hpp"

namespace clusterkit {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::UnorderedElementsAre;
using Target = PeerScanRound::Target;
using ScanScope = PeerScanRound::ScanScope;

std::string addressOf(int number) { return nodeSpec(number).httpAddress; }
Target at(int number) { return {addressOf(number), nodeSpec(number).id}; }

class LookoutRoundIn : public StateFixture {
 protected:
  // Nodes 1 to `count`; the one that looks is node 1.
  void createOf(int count) {
    create();
    for (int number = 2; number <= count; ++number) addActive(number);
  }
  std::vector<Target> next(ScanScope scope) { return round_.next(state(), scope); }

  PeerScanRound round_{MemberId(1), addressOf(1), {}};
};

TEST_F(LookoutRoundIn, EverybodyIsAllOthersAndNeverTheNodeItself) {
  createOf(3);
  EXPECT_THAT(next(ScanScope::All), UnorderedElementsAre(at(2), at(3)));
  EXPECT_THAT(next(ScanScope::All), UnorderedElementsAre(at(2), at(3))) << "each time";
}

TEST_F(LookoutRoundIn, TheSilentAreThoseThatTheClusterDoesNotHear) {
  createOf(6);
  EXPECT_THAT(next(ScanScope::DownOrSuspect), IsEmpty());
  ASSERT_TRUE(run(status(2, NodeStatus::Suspect)).applied());
  ASSERT_TRUE(run(status(3, NodeStatus::Suspect)).applied());
  ASSERT_TRUE(run(status(3, NodeStatus::Down)).applied());
  EXPECT_THAT(next(ScanScope::DownOrSuspect), UnorderedElementsAre(at(2), at(3)));
}

TEST_F(LookoutRoundIn, CallsSeedsStaleOnlyWhenNoneLeadsToALiveMember) {
  createOf(3);
  EXPECT_FALSE(round_.seedsAreStale(state()));
  round_.setSeeds({addressOf(1), addressOf(2), "balancer:80"});
  round_.noteSeed(addressOf(2), false);
  round_.noteSeed("balancer:80", false);
  EXPECT_FALSE(round_.seedsAreStale(state()));
  ASSERT_TRUE(run(status(2, NodeStatus::Down)).applied());
  EXPECT_TRUE(round_.seedsAreStale(state()));
  round_.noteSeed("balancer:80", true);
  EXPECT_FALSE(round_.seedsAreStale(state()));
}

TEST_F(LookoutRoundIn, BlamesALoneVoterOnlyForAnUnknownMemberOrALongerLog) {
  createOf(3);
  ASSERT_TRUE(run(RemoveNode{MemberId(3)}).applied());
  const auto proves = [this](std::uint64_t member, std::uint64_t commit, bool leadsAlone = false) {
    ScannedPeer peer;
    peer.cluster = state().facts->id;
    peer.peer.member = MemberId(member);
    peer.commitIndex = LogIndex(commit);
    peer.leadsAlone = leadsAlone;
    return runsLaterState(peer, state(), LogIndex(50));
  };
  EXPECT_TRUE(proves(9, 1));
  EXPECT_TRUE(proves(2, 51));
  EXPECT_FALSE(proves(2, 50));
  EXPECT_FALSE(proves(2, 51, true));
  EXPECT_FALSE(proves(3, 51));
}

TEST_F(LookoutRoundIn, ANodeAloneHasNowhereToLook) {
  createOf(1);
  EXPECT_THAT(next(ScanScope::All), IsEmpty());
}

TEST_F(LookoutRoundIn, ANodeThatHasMovedLooksWhereTheClusterHasIt) {
  createOf(2);
  PeerScanRound moved(MemberId(1), "10.0.0.9:1", {});
  EXPECT_THAT(moved.next(state(), ScanScope::DownOrSuspect), ElementsAre(at(1)));
}

TEST_F(LookoutRoundIn, SeedsThatAreNoNodesAddressBelongToEverybody) {
  createOf(2);
  PeerScanRound round(MemberId(1), addressOf(1), {addressOf(1), addressOf(2), "10.0.0.9:1"});
  EXPECT_THAT(round.next(state(), ScanScope::All), UnorderedElementsAre(at(2), Target{"10.0.0.9:1"}));
  EXPECT_THAT(round.next(state(), ScanScope::DownOrSuspect), IsEmpty());
}

TEST_F(LookoutRoundIn, InALargeClusterAFewRoundsReachEverybody) {
  createOf(31);
  std::map<std::string, int> asked;
  for (int look = 0; look < 4; ++look) {
    const auto targets = next(ScanScope::All);
    EXPECT_EQ(targets.size(), 8u);
    for (const Target& target : targets) ++asked[target.address];
  }
  EXPECT_EQ(asked.size(), 30u);
  for (const auto& [address, times] : asked) EXPECT_LE(times, 2) << address;
}

}  // namespace
}  // namespace clusterkit
