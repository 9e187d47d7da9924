// Tests what a node says about itself while it has no primary lease.
#include "api/support/api_fixture.hpp"
#include "http/common/client_headers.hpp"

namespace clusterkit::http::test {
namespace {

// The responding node is node-1. It is the primary of all partitions but the one of the key "foo".
constexpr const char* kOwnKey = "/v1/lookup?key=user%3A123";
constexpr const char* kOtherKey = "/v1/lookup?key=foo";

class LookupLease : public ApiTest {
 protected:
  LookupLease() {
    cluster_.upgrade();
    cluster_.apply(SetRebalancePolicy{});
    const StartRebalance plan{.mapEpoch = cluster_.state()->mapEpoch(),
                              .triggerNode = "node-2",
                              .moves = {{PartitionId(3), {MemberId(2), MemberId(1)}}}};
    cluster_.apply(BeginMoves{cluster_.apply(plan).index, {PartitionId(3)}});
    cluster_.lease = Duration();
  }
};

TEST_F(LookupLease, ANodeWithoutAQuorumNamesOnlyOtherPrimaries) {
  cluster_.fail(Failure{FailureKind::NoLeader, "no leader"});
  expectError(get(kOwnKey), 503, "stale_map", "n/a");
  EXPECT_EQ(get(kOtherKey).status, 200);
  EXPECT_EQ(get(std::string(kOwnKey) + "&consistency=local").status, 200);
}

TEST_F(LookupLease, AnIdleNodeRenewsItsLeaseFirst) {
  EXPECT_EQ(get(kOwnKey).status, 200);
  EXPECT_EQ(cluster_.barriers(), 1);
  cluster_.lease = std::chrono::seconds(1);
  EXPECT_EQ(get(kOwnKey).status, 200);
  EXPECT_EQ(cluster_.barriers(), 1);
}

TEST_F(LookupLease, ASuspectGetsNoRenewalFromABarrier) {
  cluster_.apply(SetNodeStatus{MemberId(1), 0, NodeStatus::Suspect, {}, {}, Epoch()});
  expectError(get(kOwnKey), 503, "stale_map", "n/a");
}

TEST_F(LookupLease, AMapSaysWhoseLeaseLastsHowLong) {
  const RawResponse expired = get("/v1/map");
  EXPECT_EQ(expired.header(kNodeHeader), "node-1");
  EXPECT_EQ(expired.header(kLeaseHeader), "0");
  cluster_.lease = std::chrono::microseconds(700'900);
  EXPECT_EQ(get("/v1/map").header(kLeaseHeader), "700");
}

TEST_F(ApiTest, AMapHasNoLeaseBeforeTheUpgrade) {
  cluster_.lease = Duration();
  EXPECT_EQ(get("/v1/map").header(kLeaseHeader), "");
}

}  // namespace
}  // namespace clusterkit::http::test
