// Which outputs are replicated without a change of status, and when.
#include "services/checks/output_queue.hpp"

#include <gmock/gmock.h>

#include <set>

#include "services/checks/check_schedule.hpp"
#include "services/spec/cut_output.hpp"
#include "services/spec/no_result.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;
using enum CheckStatus;

// The fixture plays the cluster, which stores what the schedule returns.
class NewOutputs : public testing::Test {
 protected:
  void store(const std::string& check, CheckStatus status, const std::string& output) {
    auto spec = std::make_shared<CheckSpec>(definition_);
    spec->id = check;
    schedule_.put({.service = check,
                   .spec = spec,
                   .status = status,
                   .explained = !output.empty() && output != kNoResultYet,
                   .output = std::make_shared<const std::string>(output)},
                  now_, 0);
  }
  void report(const std::string& check, CheckStatus status, const std::string& output) {
    ASSERT_TRUE(schedule_.report(check, {status, output}, now_));
  }
  void runOnce(CheckStatus status, const std::string& output) {
    now_ = schedule_.nextWake().value();
    schedule_.finish(schedule_.start(now_).at(0), {status, output}, now_);
  }
  std::vector<CheckChange> replicateBatch() {
    std::vector<CheckChange> batch = schedule_.nextOutputs(now_);
    for (const auto& [check, result] : batch) store(check, result.status, result.output);
    return batch;
  }
  std::vector<std::string> replicate() {
    std::vector<std::string> outputs;
    for (const CheckChange& change : replicateBatch()) outputs.push_back(change.result.output);
    return outputs;
  }

  CheckSpec definition_ = [] {
    CheckSpec spec;
    spec.interval = 1h;
    return spec;
  }();
  CheckSchedule schedule_;
  MonotonicTime now_{1000s};
};

TEST_F(NewOutputs, OfAFailingCheckAreDueAtOnceAndComplete) {
  store("a", Critical, "refused");
  report("a", Critical, "refused");
  EXPECT_EQ(schedule_.outputsDueAt(), std::nullopt);
  const std::string full(kMaxCheckOutput, 'x');
  report("a", Critical, "superseded");
  report("a", Critical, full);
  EXPECT_THAT(schedule_.changes(10), IsEmpty());
  EXPECT_THAT(replicate(), ElementsAre(full));
  report("a", Critical, full);
  EXPECT_THAT(replicate(), IsEmpty());
  EXPECT_EQ(schedule_.outputsDueAt(), std::nullopt);
}

TEST_F(NewOutputs, ReplaceTheExpiryOfATtl) {
  store("a", Critical, "500");
  now_ += 1h;
  schedule_.start(now_);
  EXPECT_THAT(replicate(), ElementsAre("TTL expired"));
  report("a", Critical, "");
  EXPECT_THAT(replicate(), ElementsAre(""));
  report("a", Critical, "500");
  EXPECT_THAT(schedule_.changes(10), IsEmpty()) << "alternating notes must not bypass the rate limit";
  EXPECT_THAT(replicate(), ElementsAre("500"));
}

TEST_F(NewOutputs, OfPassingChecksAreDueTogetherOncePerPeriod) {
  store("a", Passing, "");
  store("b", Passing, "");
  std::vector<int> batchesAt;
  for (int second = 0; second <= 900; ++second, now_ += 1s) {
    report("a", Passing, std::to_string(second));
    if (second > 100) report("b", Passing, std::to_string(second));
    if (const auto outputs = replicate(); !outputs.empty()) {
      EXPECT_THAT(outputs, ElementsAre(std::to_string(second), std::to_string(second)));
      batchesAt.push_back(second);
    }
  }
  EXPECT_THAT(batchesAt, ElementsAre(300, 600, 900));
}

TEST_F(NewOutputs, AreReturnedAgainAfterAFailedProposal) {
  store("a", Warning, "slow");
  report("a", Warning, "slower");
  EXPECT_EQ(schedule_.nextOutputs(now_).size(), 1U);
  EXPECT_THAT(replicate(), ElementsAre("slower"));
}

TEST_F(NewOutputs, FollowAResultThatArrivesDuringAProposal) {
  store("a", Passing, "ok");
  report("a", Critical, "first");
  const std::string second(1000, '2');
  report("a", Critical, second);
  store("a", Critical, "first");
  EXPECT_EQ(schedule_.nextOutputs(now_).at(0).result.output, second);
  report("a", Critical, "first");
  store("a", Critical, second);
  EXPECT_THAT(replicate(), ElementsAre("first"));
}

TEST_F(NewOutputs, AreDroppedWithTheirStatusOrTheirCheck) {
  for (const char* check : {"a", "b"}) {
    store(check, Critical, "refused");
    report(check, Critical, "500");
  }
  report("a", Passing, "ok");
  store("a", Passing, "ok");
  schedule_.remove("b");
  now_ += 10min;
  EXPECT_THAT(replicate(), IsEmpty());
  EXPECT_EQ(schedule_.outputsDueAt(), std::nullopt);
}

TEST_F(NewOutputs, AreNotRepeatedAfterTheQuotaHasCutThem) {
  store("a", Critical, "refused");
  report("a", Critical, std::string(1000, 'x'));
  EXPECT_EQ(schedule_.nextOutputs(now_).size(), 1U);
  store("a", Critical, std::string(200, 'x').append(kCutMark));
  report("a", Critical, std::string(1001, 'x'));
  EXPECT_THAT(replicate(), IsEmpty());
}

TEST_F(NewOutputs, ExcludeResultsThatAThresholdHoldsBack) {
  definition_.kind = CheckKind::Http;
  definition_.successesBeforePassing = 3;
  store("a", Critical, "refused");
  runOnce(Passing, "ok");
  EXPECT_THAT(replicate(), IsEmpty());
  runOnce(Critical, "500");
  EXPECT_THAT(replicate(), ElementsAre("500"));
}

TEST_F(NewOutputs, ExcludeMarkersAndReportsFromBeforeARestart) {
  auto spec = std::make_shared<CheckSpec>(definition_);
  spec->id = "a";
  schedule_.put({.service = "a",
                 .spec = spec,
                 .resumed = {{{Critical}, now_ + 1min}},
                 .output = std::make_shared<const std::string>("500")},
                now_, 0);
  EXPECT_THAT(replicate(), IsEmpty());
  report("a", Critical, std::string(kNoResultYet));
  EXPECT_THAT(replicate(), IsEmpty());
}

TEST_F(NewOutputs, DoNotPostponeDeregisterAfter) {
  definition_.deregisterAfter = 1min;
  store("a", Critical, "refused");
  for (int second = 0; second < 60; ++second, now_ += 1s) {
    report("a", Critical, std::to_string(second));
    replicate();
  }
  EXPECT_THAT(schedule_.expired(now_), ElementsAre("a"));
}

TEST_F(NewOutputs, OfAQuietCheckOvertakeThoseThatAlwaysChange) {
  store("quiet", Critical, "refused");
  for (int n = 0; n < 1000; ++n) store(std::to_string(n), Critical, "refused");
  std::set<std::string> updated;
  for (int round = 0; round < 6; ++round) {
    for (int n = 0; n < 1000; ++n) report(std::to_string(n), Critical, "round " + std::to_string(round));
    if (round == 5) {
      EXPECT_EQ(updated.size(), 1000U);
      report("quiet", Critical, "500");
    }
    const std::vector<CheckChange> batch = replicateBatch();
    ASSERT_EQ(batch.size(), OutputQueue::kMaxBatchChecks);
    EXPECT_EQ(batch[0].check == "quiet", round == 5);
    for (const CheckChange& change : batch) updated.insert(change.check);
  }
}

TEST(OutputQueue, StaysBoundedAndStarvesNoCheckWhenItIsFull) {
  constexpr std::size_t kChecks = 2200, kPerBatch = OutputQueue::kMaxBatchBytes / kMaxCheckOutput;
  const CheckResult large{Critical, std::string(kMaxCheckOutput, 'x')};
  OutputQueue queue;
  std::set<std::string> updated;
  for (std::size_t round = 0; round * kPerBatch < kChecks; ++round) {
    for (std::size_t n = 0; round % 8 == 0 && n < kChecks; ++n) queue.set(std::to_string(n), large, {});
    ASSERT_LE(queue.bytes(), OutputQueue::kMaxBytes);
    const auto batch = queue.nextBatch({}, [](const auto&, const auto&) { return true; });
    ASSERT_EQ(batch.size(), kPerBatch);
    for (const CheckChange& change : batch) updated.insert(change.check);
  }
  EXPECT_EQ(updated.size(), kChecks);
}

}  // namespace
}  // namespace clusterkit
