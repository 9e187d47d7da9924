// The value that each attempt of a write sends, and the outcome of an interrupted update.
#include "clients/cpp/sharding/write_plan.hpp"

#include <gtest/gtest.h>

namespace clusterkit {
namespace {

class WritePlanTest : public ::testing::Test {
 protected:
  using Code = StoreResult::Code;
  using Bytes = std::optional<std::string>;

  // The store has been the primary since epoch 5.
  std::optional<StoreResult> attempt(WritePlan& plan, std::uint64_t epoch,
                                     std::optional<VersionedValue> present = {}) {
    return plan.beginAttempt({MemberId(1), Epoch(epoch), Epoch(5), std::move(present)}, lastNumber_);
  }
  WritePlan appendX() {
    return WritePlan::update([this](const Bytes& current) {
      ++calls_;
      return Bytes(current.value_or("") + "x");
    });
  }

  const VersionedValue inherited_{{4, 2, ""}, "old"};
  std::uint64_t lastNumber_ = 0;
  int calls_ = 0;
};

TEST_F(WritePlanTest, GivesEachAttemptANewVersionAndNamesTheFirstEpochInARetry) {
  WritePlan first = WritePlan::set("a"), second = WritePlan::set("b");
  attempt(first, 5, inherited_);
  attempt(second, 5, inherited_);
  EXPECT_EQ(first.value(), (VersionedValue{{5, 3, ""}, "a"}));
  EXPECT_EQ(second.value(), (VersionedValue{{5, 4, ""}, "b"}));
  attempt(second, 6, inherited_);
  EXPECT_EQ(second.value(), (VersionedValue{{6, 5, "+5"}, "b"}));
}

TEST_F(WritePlanTest, RefusesAWriteWhenTheKeyHasAnEpochThatTheClusterHasNotReached) {
  const VersionedValue foreign{{90, 1, ""}, "foreign"};
  WritePlan unsent = WritePlan::set("a"), sent = WritePlan::set("b");
  EXPECT_EQ(attempt(unsent, 5, foreign).value().code, Code::Refused);
  attempt(sent, 5);
  EXPECT_EQ(attempt(sent, 6, foreign).value().code, Code::Unknown);
}

TEST_F(WritePlanTest, RewritesAHandedOverSetThatThisStoreHas) {
  WritePlan plan = WritePlan::finish(inherited_);
  EXPECT_FALSE(attempt(plan, 5, inherited_));
  EXPECT_EQ(plan.value(), (VersionedValue{{5, 0, "@4.2."}, "old"}));
}

TEST_F(WritePlanTest, WritesAHandedOverSetOverAnOlderValue) {
  WritePlan plan = WritePlan::finish({{4, 3, ""}, "new"});
  EXPECT_FALSE(attempt(plan, 5, inherited_));
  EXPECT_EQ(plan.value(), (VersionedValue{{5, 3, "@4.3."}, "new"}));
  EXPECT_EQ(plan.handOver().version, (WriteVersion{4, 3, ""})) << "a second handover names the same version";
}

TEST_F(WritePlanTest, DoesNotWriteAHandedOverSetOverALaterValue) {
  WritePlan plan = WritePlan::finish({{4, 1, ""}, "replaced"});
  const StoreResult result = attempt(plan, 5, inherited_).value();
  EXPECT_EQ(result.code, Code::Unknown);
  EXPECT_EQ(result.value, inherited_);
}

TEST_F(WritePlanTest, DoesNotWriteARetriedSetOverAnUpdateSinceItsFirstAttempt) {
  WritePlan plan = WritePlan::finish({{4, 1, "+2"}, "set"});
  EXPECT_EQ(attempt(plan, 5, VersionedValue{{3, 1, "^3.2.1"}, "setx"}).value().code, Code::Unknown);
}

TEST_F(WritePlanTest, RewritesNothingWhenThisPrimaryHasWrittenTheValue) {
  const VersionedValue own{{5, 1, ""}, "own"};
  WritePlan plan = WritePlan::rewrite();
  EXPECT_EQ(attempt(plan, 6, own).value().value, own);
}

TEST_F(WritePlanTest, SettlesAMissingKeyAsDeletedInThePresentEpoch) {
  WritePlan plan = WritePlan::settle();
  EXPECT_FALSE(attempt(plan, 6));
  EXPECT_EQ(plan.value(), (VersionedValue{{6, 0, "@0.0."}, std::nullopt}));
}

TEST_F(WritePlanTest, RepeatsAnUpdateOnlyOverTheValueThatItsFunctionHasSeen) {
  WritePlan plan = appendX();
  attempt(plan, 5, inherited_);
  attempt(plan, 6, inherited_);
  EXPECT_EQ(plan.value(), (VersionedValue{{6, 4, "^5.4.2"}, "oldx"}));
  attempt(plan, 8, VersionedValue{{7, 1, ""}, "other"});
  EXPECT_EQ(plan.value(), (VersionedValue{{8, 0, "@7.1."}, "other"}));
  EXPECT_EQ(calls_, 1);
}

TEST_F(WritePlanTest, DecidesTheOutcomeOfAnUpdateFromTheSettledVersion) {
  WritePlan plan = appendX();
  attempt(plan, 5, inherited_);
  const auto outcome = [&plan](const WriteVersion& settled) {
    return plan.resultOf({settled, {}}, MemberId(2)).code;
  };
  EXPECT_EQ(outcome({6, 0, "@5.3.^5.4.2"}), Code::Done);
  EXPECT_EQ(outcome({6, 9, "^6.5.3"}), Code::Done) << "later updates have built on it";
  EXPECT_EQ(outcome({6, 0, "@4.2."}), Code::NotPrimary);
  EXPECT_EQ(outcome({6, 9, "^6.4.2"}), Code::NotPrimary) << "later updates have built on the value before it";
  EXPECT_EQ(outcome({6, 9, ""}), Code::Unknown);
}

}  // namespace
}  // namespace clusterkit
