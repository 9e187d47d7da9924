// A replaced token's former secrets may stay valid for a while.
#include <gmock/gmock.h>

#include "cluster/apply/state_fixture.hpp"
#include "cluster/model/access.hpp"

namespace clusterkit {
namespace {

std::string hashOf(char secret) { return std::string(kSecretHashBytes, secret); }

class Overlap : public StateFixture {
 protected:
  void create(FeatureLevel level = kOverlapLevel) {
    NodeSpec node = nodeSpec(1);
    node.version = versionWithLevel("1.0.0", level);
    ASSERT_TRUE(run(CreateCluster{clusterFacts(), node, level}).applied());
  }
  Outcome renew(char secret, Duration overlap, Duration lifetime = {}) {
    return run(CreateToken{"shop", hashOf(secret), everyRule(), lifetime, true, overlap});
  }
  std::optional<WallTime> expiryOf(char secret) {
    return state().tokens.find("shop")->expiryOf(hashOf(secret));
  }
};

TEST_F(Overlap, NeverExtendsASecret) {
  create();
  renew('a', {}, 2h);
  const WallTime own = expiryOf('a').value_or(WallTime());
  renew('b', 24h);
  EXPECT_EQ(expiryOf('a'), own);
  renew('c', 1h);
  EXPECT_EQ(expiryOf('a'), now_ + 1h) << "a repeated renewal keeps the secret that programs still have";
  EXPECT_EQ(expiryOf('b'), now_ + 1h);
  EXPECT_EQ(expiryOf('c'), WallTime::max());
  const auto copy = readSnapshot(writeSnapshot(state()));
  EXPECT_EQ(std::get<ClusterState>(copy).tokens.find("shop")->expiryOf(hashOf('a')), now_ + 1h);
  renew('d', {});
  for (const char secret : {'a', 'b', 'c'}) EXPECT_EQ(expiryOf(secret), std::nullopt);
}

TEST_F(Overlap, IsRefusedRatherThanDroppingAValidSecret) {
  create();
  for (const char secret : {'a', 'b', 'c', 'd', 'e'}) ASSERT_TRUE(renew(secret, 1h).applied());
  EXPECT_THAT(renew('f', 1h).message, testing::HasSubstr("4 former secrets"));
  now_ += 2h;
  EXPECT_TRUE(renew('f', 1h).applied());
  EXPECT_EQ(state().tokens.find("shop")->formerSecrets.size(), 1U);
}

TEST_F(Overlap, WaitsForTheUpgrade) {
  create(kOverlapLevel - 1);
  EXPECT_TRUE(renew('a', {}).applied());
  EXPECT_EQ(renew('b', 1h).code, OutcomeCode::UpgradeNeeded);
}

TEST_F(Overlap, KeepsItsTimeWhenTheClocksAreSetBack) {
  create();
  const WallTime right = now_;
  now_ += 1000h;
  renew('a', {});
  renew('b', 1h);
  const WallTime wrong = now_;
  now_ = right;
  ASSERT_TRUE(run(AdjustClock{wrong, right, wrong - 1h}).applied());
  EXPECT_EQ(expiryOf('a'), right + 1h);
}

}  // namespace
}  // namespace clusterkit
