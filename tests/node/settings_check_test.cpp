// A node whose configuration says something else than the cluster's settings tells it once.
#include "node/settings_check.hpp"

#include <gmock/gmock.h>

#include "cluster/replication/scripted_cluster.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

// All of it stands in the configuration.
RebalanceSettings configured(const RebalancePolicy& policy) { return {"", policy, PolicyKeys().set()}; }

TEST(DifferingSettings, AreNamedWithBothValues) {
  EXPECT_THAT(differingSettings(configured({}), {.version = 7}), IsEmpty());
  EXPECT_THAT(differingSettings({}, {.grace = 90s}), IsEmpty()) << "a default is nobody's wish";
  const std::string reason = "it is a cluster setting; run clusterkit rebalance settings ";
  EXPECT_THAT(differingSettings(configured({.grace = 90s}), {.handoff = HandoffMode::Safe}),
              ElementsAre(FixedFact{"rebalance.grace", "90s", "10s", reason + "grace=90s"},
                          FixedFact{"rebalance.handoff", "immediate", "safe", reason + "handoff=immediate"}));
}

class SettingsCheckStory : public testing::Test {
 protected:
  void SetUp() override {
    cluster_.start(1);
    cluster_.found();
    node().consensus.object->script.answersBarriers = false;
  }
  test::ScriptedNode& node() { return cluster_.node(1); }
  void commit(CommandBody body) {
    const auto fate = cluster_.propose(1, std::move(body));
    ASSERT_TRUE(cluster_.runUntil([&] { return fate->has_value(); }));
    ASSERT_TRUE((*fate)->outcome.applied()) << (*fate)->outcome.message;
  }
  void confirmReads(ck_status status) {
    for (const ck_token token : std::exchange(node().consensus.object->barriers, {}))
      node().consensus.object->host.complete(token, status, 99);
    cluster_.runFor(1ms);
  }
  std::size_t warnings() { return node().log.count("setting_not_used"); }

  test::ScriptedCluster cluster_;
};

TEST_F(SettingsCheckStory, TheNewestValueCountsAndLaterChangesAreNoNews) {
  const SettingsCheck check(node().loop, node().coordinator, node().log,
                            {{}, {}, configured({.grace = 20s})});
  commit(SetRebalancePolicy{{.grace = 90s}, {}, {}});
  commit(SetRebalancePolicy{{.grace = 30s}, {}, {}});
  EXPECT_EQ(warnings(), 0U) << "the node may still be reading the past";
  confirmReads(CK_OK);
  EXPECT_EQ(warnings(), 1U);
  EXPECT_TRUE(node().log.has("30s"));
  commit(SetRebalancePolicy{{.grace = 50s}, {}, {}});
  confirmReads(CK_OK);
  EXPECT_EQ(warnings(), 1U);
}

TEST_F(SettingsCheckStory, WhereNobodyConfirmsItTheNodeAsksAgain) {
  const SettingsCheck check(node().loop, node().coordinator, node().log,
                            {{}, {}, configured({.grace = 20s})});
  commit(SetRebalancePolicy{});
  confirmReads(CK_NOT_LEADER);
  EXPECT_EQ(warnings(), 0U);
  commit(SetValue{"k", "v", {}});
  cluster_.runFor(1ms);
  confirmReads(CK_OK);
  EXPECT_EQ(warnings(), 1U);
}

}  // namespace
}  // namespace clusterkit
