// An operator changes quotas, voters and copies of a running cluster.
#include "cluster/model/cluster_settings.hpp"

#include <gmock/gmock.h>

#include "cluster/apply/state_fixture.hpp"
#include "cluster/settings/cluster_options.hpp"

namespace clusterkit {
namespace {

using testing::HasSubstr;

constexpr std::uint64_t kMiB = 1024 * 1024;

class ClusterSettingsStory : public StateFixture {
 protected:
  void SetUp() override { ASSERT_TRUE(run(CreateCluster{clusterFacts(), upgraded(1), 1}).applied()); }

  Outcome set(std::vector<std::uint32_t> only, const ChangeableFacts& settings) {
    return run(SetClusterSettings{settings, std::move(only), {}});
  }
  Outcome put(int number, std::size_t bytes) {
    return run(SetValue{"key-" + std::to_string(number), std::string(bytes, 'v'), {}});
  }

  static constexpr std::uint32_t kFactor = 1, kVoters = 2, kQuota = 3, kResults = 4, kEvents = 5;
};

TEST_F(ClusterSettingsStory, OnlyWhatIsNamedChangesAndTheRestStays) {
  const ClusterFacts before = *state().facts;
  ClusterFacts after = before;
  const Outcome outcome = set({kVoters, kEvents}, {.maxVoters = 3, .eventsRetain = 500});
  ASSERT_TRUE(outcome.applied()) << outcome.message;
  EXPECT_EQ(outcome.version, index_);
  after.maxVoters = 3;
  after.eventsRetain = 500;
  after.settingsVersion = index_;
  EXPECT_EQ(*state().facts, after);
  const auto copy = readSnapshot(writeSnapshot(state()));
  ASSERT_TRUE(std::holds_alternative<ClusterState>(copy)) << std::get<SnapshotError>(copy).message;
  EXPECT_EQ(*std::get<ClusterState>(copy).facts, after);
}

TEST_F(ClusterSettingsStory, ValuesOverALoweredQuotaStayAndOnlyNewOnesAreRefused) {
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(put(i, kMiB / 2).applied());
  ASSERT_TRUE(set({kQuota}, {.valueQuotaBytes = kMiB}).applied());
  EXPECT_EQ(state().values.size(), 3U);
  EXPECT_EQ(put(3, 1).code, OutcomeCode::QuotaExceeded);
  EXPECT_TRUE(put(0, kMiB / 4).applied()) << "a value may become smaller";
  const auto copy = readSnapshot(writeSnapshot(state()));
  ASSERT_TRUE(std::holds_alternative<ClusterState>(copy)) << std::get<SnapshotError>(copy).message;
  EXPECT_EQ(std::get<ClusterState>(copy).values.size(), 3U) << "a node that joins gets them all";
  ASSERT_TRUE(set({kQuota}, {.valueQuotaBytes = 2 * kMiB}).applied());
  EXPECT_TRUE(put(3, 1).applied());
}

TEST_F(ClusterSettingsStory, OlderEventsAndResultsAreForgotten) {
  for (int i = 0; i < 350; ++i)
    run(SetValue{"k", "v", {}}, Idempotency{"request-" + std::to_string(i), {}, {}});
  EXPECT_EQ(state().idempotency.size(), 350U);
  EXPECT_GT(state().events.size(), 350U);
  ASSERT_TRUE(set({kResults, kEvents}, {.idempotencyRetain = 100, .eventsRetain = 100}).applied());
  EXPECT_EQ(state().events.size(), 100U);
  EXPECT_EQ(state().idempotency.size(), 250U) << "a million at once would hold the cluster up";
  for (int i = 0; i < 2; ++i) put(i, 1);
  EXPECT_EQ(state().idempotency.size(), 100U);
  const auto again = [this](int request) {
    return run(SetValue{"k", "v", {}}, Idempotency{"request-" + std::to_string(request), {}, {}}).code;
  };
  EXPECT_EQ(again(349), OutcomeCode::Applied);
  EXPECT_EQ(again(0), OutcomeCode::IdempotencyExpired) << "forgotten, and still not applied twice";
}

TEST_F(ClusterSettingsStory, MoreCopiesAreMissingAtOnceWhenMoreAreWanted) {
  ASSERT_TRUE(set({kFactor}, {.replicationFactor = 1}).applied());
  EXPECT_EQ(state().health.partitionsUnderReplicated, 0U);
  EXPECT_EQ(state().topologyIndex, state().appliedIndex);
  ASSERT_TRUE(set({kFactor}, {.replicationFactor = 3}).applied())
      << "more than there are nodes, as at founding";
  EXPECT_EQ(state().health.partitionsUnderReplicated, state().facts->partitionCount);
}

TEST_F(ClusterSettingsStory, WhatIsWrongChangesNothing) {
  const auto refusal = [this](std::vector<std::uint32_t> only, const ChangeableFacts& settings) {
    const Outcome outcome = set(std::move(only), settings);
    EXPECT_EQ(outcome.code, OutcomeCode::InvalidArgument);
    return outcome.message;
  };
  EXPECT_EQ(refusal({kFactor}, {.replicationFactor = 0}), "replication_factor is out of range");
  EXPECT_EQ(refusal({kFactor}, {.replicationFactor = 17}), "replication_factor is out of range");
  EXPECT_EQ(refusal({kVoters}, {.maxVoters = 4}), "max_voters is even; allowed: an odd number from 1 to 15");
  EXPECT_EQ(refusal({kQuota}, {.valueQuotaBytes = 1}), "value_quota is out of range");
  EXPECT_EQ(refusal({kEvents}, {.eventsRetain = 99}), "events.retain is out of range");
  EXPECT_EQ(refusal({}, {}), "no setting is named");
  EXPECT_EQ(refusal({7}, {}), "there is no field 7");
  EXPECT_EQ(state().facts->settingsVersion, 0U);
}

TEST_F(ClusterSettingsStory, AChangeOfAnOlderVersionIsRefused) {
  ASSERT_TRUE(run(SetClusterSettings{{.maxVoters = 3}, {kVoters}, 0}).applied());
  const Outcome late = run(SetClusterSettings{{.maxVoters = 7}, {kVoters}, 0});
  EXPECT_EQ(late.code, OutcomeCode::VersionConflict);
  EXPECT_EQ(late.version, state().facts->settingsVersion);
  EXPECT_EQ(state().facts->maxVoters, 3U);
}

// A node of version 0.1.0 stops at a command that it does not know.
TEST(ClusterSettingsBelowLevel1, AreRefusedWithTheNodesToUpgrade) {
  StateBuilder builder{ClusterState()};
  builder.apply(LogIndex(1), Term(1), {{}, {}, {}, CreateCluster{clusterFacts(), nodeSpec(1)}});
  const SetClusterSettings change{{.maxVoters = 3}, {2}, {}};
  const Outcome outcome = builder.apply(LogIndex(2), Term(1), {{}, {}, {}, change});
  EXPECT_EQ(outcome.code, OutcomeCode::UpgradeNeeded);
  EXPECT_THAT(outcome.message, HasSubstr("upgrade or remove node-1"));
}

TEST(ClusterOptions, AreReadAsTheyAreWritten) {
  const ChangeableFacts facts{2, 7, 32 * kMiB, 200, 300, 8 * kMiB};
  ChangeableFacts copy, defaults;
  for (std::size_t i = 0; i < kClusterOptions; ++i) {
    setClusterOption(copy, i, clusterOptionText(facts, i));
    setClusterOption(defaults, i, clusterOptions()[i].fallback);
  }
  EXPECT_EQ(copy, facts);
  EXPECT_EQ(defaults, ChangeableFacts{.serviceQuotaBytes = ChangeableFacts().serviceQuota()});
}

template <class Record, class... Row>
void expectEachSettingInHash(const fields::SettingRows<Row...>& rows, const Record& record,
                             const auto& hashOf) {
  std::size_t position = 0;
  const auto expectInHash = [&](auto member) {
    Record changed = record;
    using Value = std::decay_t<decltype(changed.*member)>;
    if constexpr (std::is_same_v<Value, std::string>)
      changed.*member += "x";
    else
      changed.*member = static_cast<Value>(fields::numberOf(changed.*member) + 1);
    EXPECT_NE(hashOf(changed), hashOf(record)) << rows.options[position].name;
    ++position;
  };
  (expectInHash(Row::member), ...);
}

TEST_F(ClusterSettingsStory, EverySettingIsPartOfTheStateHash) {
  ClusterState copy = state();
  expectEachSettingInHash(kClusterSettingRows, *state().facts, [&copy](const ClusterFacts& facts) {
    copy.facts = std::make_shared<const ClusterFacts>(facts);
    return stateHash(copy);
  });
  expectEachSettingInHash(kPolicySettingRows, RebalancePolicy(), [&copy](const RebalancePolicy& policy) {
    copy.rebalancePolicy = policy;
    return stateHash(copy);
  });
}

}  // namespace
}  // namespace clusterkit
