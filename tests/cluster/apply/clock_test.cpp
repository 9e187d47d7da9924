// The clocks of the whole cluster are stepped, and AdjustClock corrects what they have dated.
#include "cluster/apply/state_fixture.hpp"

namespace clusterkit {
namespace {

class SteppedClocks : public StateFixture {
 protected:
  static constexpr Duration kYear = 365 * 24h;

  void bootstrap(FeatureLevel level) {
    NodeSpec spec = nodeSpec(1);
    spec.version = versionWithLevel("0.4.0", 3);
    ASSERT_TRUE(run(CreateCluster{clusterFacts(), spec, level}).applied());
    now_ += 1h;
  }
  void createToken(const std::string& name, Duration lifetime) {
    const std::string hash(kSecretHashBytes, 'h');
    ASSERT_TRUE(run(CreateToken{name, hash, {parseRule("nodes=read")}, lifetime}).applied());
  }
  const AccessToken& token(const std::string& name) const { return *state().tokens.find(name); }
  // Steps the clocks as a leader that has watched them since `steadySince` reports it.
  void step(Duration by, WallTime steadySince) {
    now_ += by;
    ASSERT_TRUE(run(AdjustClock{now_ - by, now_, steadySince}).applied());
  }
};

TEST_F(SteppedClocks, EventsAndHistoriesHaveThePresentTimeAfterAStepBack) {
  bootstrap(3);
  now_ += kYear;
  const WallTime jumpedTo = now_;
  NodeSpec second = nodeSpec(2);
  second.version = node(1).spec.version;
  run(AddNode{second, {}});
  run(status(2, NodeStatus::Active));
  assign({{PartitionId(0), owners({2, 1})}});
  step(-kYear, jumpedTo);
  const WallTime corrected = now_;
  run(SetValue{"k", "v", {}});
  EXPECT_EQ(events_.at(0)->stamp, now_);
  EXPECT_EQ(node(2).joinedAt, corrected);
  EXPECT_EQ(state().lastRebalance->finishedAt, corrected);
  const std::vector<PastOwners> history = changesIn(*state().ownerHistory.find(BigEndianKey(PartitionId(0))));
  EXPECT_EQ(history.front().at, corrected);
  EXPECT_EQ(history.back().at, state().facts->createdAt);
}

TEST_F(SteppedClocks, TokensKeepTheTimeThatTheyHadLeft) {
  bootstrap(3);
  createToken("before", 24h);
  createToken("forever", {});
  const AccessToken before = token("before");
  now_ += kYear;
  const WallTime jumpedTo = now_;
  createToken("short", 2s);
  createToken("long", 1h);
  const WallTime longExpiry = token("long").expiresAt - kYear;
  now_ += 10s;
  step(-kYear, jumpedTo);
  EXPECT_EQ(token("before").expiresAt, before.expiresAt);
  EXPECT_EQ(token("forever").expiresAt, WallTime{});
  EXPECT_TRUE(token("short").expired(now_));
  EXPECT_EQ(token("long").expiresAt, longExpiry);
}

TEST_F(SteppedClocks, ATokenStaysExpiredWhenClocksThatWereLongAheadAreCorrected) {
  bootstrap(3);
  createToken("old", 90min);
  now_ += 1h;
  const WallTime elected = now_;
  now_ += 1h;
  step(-1h, elected);
  EXPECT_TRUE(token("old").expired(now_));
}

TEST_F(SteppedClocks, TokensAreRightBeforeTheStateIsAdjusted) {
  bootstrap(3);
  now_ += kYear;
  createToken("expired", 1s);
  run(SetValue{"k", "v", {}});
  now_ -= kYear;
  EXPECT_TRUE(token("expired").expired(now_, state().lastStamp));
  createToken("new", 5s);
  EXPECT_EQ(token("new").expiresAt, now_ + 5s);
  EXPECT_FALSE(token("new").expired(now_, state().lastStamp));
}

TEST_F(SteppedClocks, AStateThatLevel2HasLeftInTheFutureRecoversAtLevel3) {
  bootstrap(2);
  now_ += kYear;
  run(SetValue{"k", "v", {}});
  now_ -= kYear;
  createToken("stuck", 1min);
  const AdjustClock adjustment{state().lastStamp, now_, state().lastStamp};
  EXPECT_EQ(run(adjustment).code, OutcomeCode::UpgradeNeeded);
  ASSERT_TRUE(run(RaiseLevel{3}).applied());
  ASSERT_TRUE(run(adjustment).applied());
  EXPECT_EQ(state().lastStamp, now_);
  EXPECT_EQ(token("stuck").expiresAt, adjustment.to + 1min);
}

TEST_F(SteppedClocks, ClocksThatWereBehindLeaveNoTrace) {
  bootstrap(3);
  createToken("deploy", 24h);
  const AccessToken before = token("deploy");
  const WallTime joined = node(1).joinedAt;
  step(-12 * kYear, joined);
  EXPECT_TRUE(token("deploy").expired(now_ + 24h));
  step(20 * kYear, now_);
  EXPECT_EQ(token("deploy").expiresAt, before.expiresAt) << "never later than it was created with";
  EXPECT_EQ(token("deploy").createdAt, before.createdAt);
  EXPECT_EQ(node(1).joinedAt, joined);
}

TEST_F(SteppedClocks, AnExpiredTokenDoesNotBecomeEndlessWhenClocksFallTo1970) {
  bootstrap(3);
  const WallTime since = now_;
  createToken("expired", 1s);
  now_ += 1h;
  step(WallTime(1min) - now_, since);
  EXPECT_TRUE(token("expired").expired(now_));
  EXPECT_EQ(run(AdjustClock{now_, WallTime(-1s), {}}).code, OutcomeCode::InvalidArgument);
}

}  // namespace
}  // namespace clusterkit
