// Transactions on values: all or nothing, and once.
#include <gmock/gmock.h>

#include "cluster/apply/values/values_fixture.hpp"

namespace clusterkit {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class Transactions : public ValuesFixture {
 protected:
  // Nothing but the index and the time has changed.
  Outcome runRefused(const ChangeValues& command, OutcomeCode code) {
    ClusterState before = state();
    const Outcome outcome = run(command);
    EXPECT_EQ(outcome.code, code) << outcome.message;
    EXPECT_TRUE(outcome.results.empty());
    before.appliedIndex = state().appliedIndex;
    before.lastStamp = state().lastStamp;
    EXPECT_EQ(stateHash(state()), stateHash(before));
    return outcome;
  }
  void fill(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) run(SetValue{"many/" + std::to_string(i), "", {}});
  }
};

TEST_F(Transactions, RunOperationsInOrderAtOneIndex) {
  const std::uint64_t old = run(SetValue{"a", "old", {}}).version;
  for (const char* key : {"tmp/1", "tmp/2", "tmp0"}) run(SetValue{key, "x", {}});
  const Outcome outcome = run(ChangeValues{
      {{"a", old}, {"b", 0}, {"tmp0"}},
      {toGet("a"), toPut("a", "new"), toGet("a"), toDelete("b"), toDeletePrefix("tmp/"), toGet("tmp/1")}});
  ASSERT_TRUE(outcome.applied()) << outcome.message;
  using Result = OperationResult;
  EXPECT_THAT(outcome.results, ElementsAre(Result{old, 0, "old"}, Result{index_}, Result{index_, 0, "new"},
                                           Result{}, Result{0, 2}, Result{}));
  EXPECT_THAT(changes(), ElementsAre("set a", "deleted tmp/1", "deleted tmp/2"));
  EXPECT_NE(state().findValue("tmp0"), nullptr);
}

TEST_F(Transactions, NameTheFirstConditionThatFails) {
  const std::uint64_t version = run(SetValue{"a", "1", {}}).version;
  for (const ValueCondition& wrong : {ValueCondition{"a", 0}, {"a", version + 1}, {"b"}, {"b", version}}) {
    const Outcome outcome =
        runRefused({{{"a", version}, wrong, {"c"}}, {toPut("x", "1")}}, OutcomeCode::VersionConflict);
    EXPECT_EQ(outcome.condition, 1U);
    EXPECT_EQ(outcome.version, wrong.key == "a" ? version : 0);
  }
}

TEST_F(Transactions, AreFencedByLocksAndGrantsAndReleaseTheLocksOfWhatTheyDelete) {
  const LogIndex lock = acquire("jobs/x");
  const auto held = [](LogIndex number) { return ValueCondition{{}, {}, Fence{{}, "jobs/x", number}}; };
  EXPECT_EQ(runRefused({{held(LogIndex(1))}, {toPut("a", "1")}}, OutcomeCode::Fenced).condition, 0U);
  runRefused({{{{}, {}, Fence{"mail", "partition-1", lock}}}, {toPut("a", "1")}}, OutcomeCode::Fenced);
  ASSERT_TRUE(run(ChangeValues{{held(lock)}, {toDeletePrefix("jobs/"), toPut("jobs/x", "again")}}).applied());
  EXPECT_THAT(eventTypes(), ElementsAre("session_change", "value_change"));
  EXPECT_EQ(state().findLock(LockSpace::Values, "jobs/x"), nullptr);
  runRefused({{held(lock)}, {}}, OutcomeCode::Fenced);
}

TEST_F(Transactions, TellOnlyWhatIsDifferentAfterwards) {
  run(SetValue{"gone", "1", {}});
  run(ChangeValues{{},
                   {toPut("twice", "1"), toPut("brief", "1"), toPut("gone", "2"), toDelete("gone"),
                    toDelete("brief"), toPut("twice", "22")}});
  EXPECT_THAT(changes(), ElementsAre("deleted gone", "set twice"));
  EXPECT_EQ(*eventsOf<ValueChange>().back().bytes, "22");
}

TEST_F(Transactions, CountOnlyTheirResultAgainstTheQuota) {
  const SharedText large = std::string(kMaxValueBytes - 200, 'v');
  for (int i = 0; i < 8; ++i) ASSERT_TRUE(run(SetValue{"full/" + std::to_string(i), large, {}}).applied());
  acquire("lock");
  runRefused({{}, {toDelete("lock"), toPut("new", large)}}, OutcomeCode::QuotaExceeded);
  EXPECT_EQ(state().heldLocks.size(), 1U);
  EXPECT_TRUE(run(ChangeValues{{}, {toPut("new", large), toDelete("full/0")}}).applied());
}

TEST_F(Transactions, HaveExactLimits) {
  const SharedText large = std::string(kMaxValueBytes, 'v');
  run(SetValue{"large", large, {}});
  std::vector<ValueOperation> reads(4, toGet("large"));
  EXPECT_TRUE(run(ChangeValues{{}, reads}).applied());
  reads.insert(reads.end(), {toPut("small", "1"), toGet("small")});
  runRefused({{}, reads}, OutcomeCode::TooLarge);

  EXPECT_TRUE(run(ChangeValues{{}, {toPut("a", large), toPut("b", large->substr(2))}}).applied());
  runRefused({{}, {toPut("a", large), toPut("b", large->substr(1))}}, OutcomeCode::TooLarge);
  runRefused({{}, {toPut("a", *large + "v")}}, OutcomeCode::ValueTooLarge);

  EXPECT_TRUE(
      run(ChangeValues{std::vector(128, ValueCondition{"a"}), std::vector(128, toGet("x"))}).applied());
  runRefused({std::vector(129, ValueCondition{"a"}), {}}, OutcomeCode::InvalidArgument);
  runRefused({{}, std::vector(129, toGet("x"))}, OutcomeCode::InvalidArgument);
  runRefused({}, OutcomeCode::InvalidArgument);
  EXPECT_THAT(runRefused({{}, {toPut("a", ""), toGet("")}}, OutcomeCode::InvalidArgument).message,
              HasSubstr("operation 1: a key"));
}

TEST_F(Transactions, DeleteALargePrefixOnlyInParts) {
  fill(kMaxDeletedAtOnce + 1);
  runRefused({{}, {toDeletePrefix("many/")}}, OutcomeCode::TooLarge);
  runRefused({{}, {toDeletePrefix("many/1"), toDeletePrefix("many/")}}, OutcomeCode::TooLarge);
  ValueOperation part = toDeletePrefix("many/");
  part.limit = kMaxDeletedAtOnce;
  EXPECT_EQ(run(ChangeValues{{}, {part}}).results.at(0).deleted, kMaxDeletedAtOnce);
  EXPECT_TRUE(state().events.contains(events_.front()->seq));
  EXPECT_EQ(run(ChangeValues{{}, {part}}).results.at(0).deleted, 1U);
}

TEST_F(Transactions, GiveARepeatedRequestItsFirstResultsAlsoAfterASnapshot) {
  run(SetValue{"a", std::string(kMaxValueBytes, 'v'), {}});
  const ChangeValues takes{{}, {toGet("a"), toGet("a"), toGet("a"), toGet("a"), toDelete("a")}};
  const ChangeValues fails{{{"b", 0}, {"a"}}, {}};
  const Outcome taken = run(takes, Idempotency{"takes", {}}), failed = run(fails, Idempotency{"fails", {}});
  run(SetValue{"a", "2", {}});
  reload();
  EXPECT_TRUE(run(takes, Idempotency{"takes", {}}) == taken);
  EXPECT_EQ(run(fails, Idempotency{"fails", {}}), failed);
  EXPECT_EQ(*state().findValue("a")->bytes, "2");
  EXPECT_EQ(state().keptResults.weight(), weightOfResults(taken.results));
}

TEST_F(Transactions, ForgetTheOldestResultsBeyondALimitAndNothingElse) {
  const Outcome plain = run(SetValue{"a", std::string(kMaxValueBytes, 'v'), {}}, Idempotency{"plain", {}});
  const ChangeValues writes{{}, {toPut("x", ""), toPut("y", "")}};
  const Outcome written = run(writes, Idempotency{"writes", {}});
  const ChangeValues reads{{}, {toPut("count", ""), toGet("a"), toGet("a"), toGet("a"), toGet("a")}};
  for (int i = 0; i < 9; ++i) run(reads, Idempotency{"read-" + std::to_string(i), plain.index});
  EXPECT_LE(state().keptResults.weight(), kMaxKeptResultBytes);
  EXPECT_EQ(run(reads, Idempotency{"read-0", plain.index}).code, OutcomeCode::IdempotencyExpired);
  EXPECT_TRUE(events_.empty());
  EXPECT_EQ(run(reads, Idempotency{"read-2", plain.index}).results.size(), 5U);
  EXPECT_EQ(state().idempotency.find("plain")->outcome, plain);
  EXPECT_EQ(run(writes, Idempotency{"writes", {}}), written);
  for (int i = 0; i < 20; ++i) run(SetValue{"b", "", {}}, Idempotency{"later-" + std::to_string(i), {}});
  EXPECT_TRUE(state().keptResults.empty()) << "they go with their records";
}

TEST_F(Transactions, AndTtlsWaitForFeatureLevel2) {
  builder_ = StateBuilder(ClusterState());
  ASSERT_TRUE(run(CreateCluster{clusterFacts(), upgraded(1), 1}).applied());
  runRefused({{}, {toPut("a", "1")}}, OutcomeCode::UpgradeNeeded);
  EXPECT_EQ(run(SetValue{"a", "1", {}, {}, 1s}).code, OutcomeCode::UpgradeNeeded);
  EXPECT_EQ(run(ExpireValues{}).code, OutcomeCode::UpgradeNeeded);
}

}  // namespace
}  // namespace clusterkit
