// When checks run, with a clock that the stories move.
#include "services/checks/check_schedule.hpp"

#include <gmock/gmock.h>

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

class Schedule : public testing::Test {
 protected:
  // This variant has a definition that a test can edit.
  struct Known : CheckSchedule::Known {
    CheckSpec definition = {};

    CheckSchedule::Known shared() const {
      return {service,      std::make_shared<CheckSpec>(definition),
              status,       configured,
              explained,    resumed,
              awaitsReport, unconfirmedFor,
              inMaintenance};
    }
  };
  static Known http(std::string id, CheckStatus status = CheckStatus::Passing) {
    Known check{{"web", {}, status}};
    check.definition.id = std::move(id);
    check.definition.kind = CheckKind::Http;
    check.definition.interval = 10s;
    check.definition.timeout = 2s;
    return check;
  }
  static Known ttl(std::string id, Duration live, CheckStatus status = CheckStatus::Passing) {
    Known check = http(std::move(id), status);
    check.definition.kind = CheckKind::Ttl;
    check.definition.interval = live;
    return check;
  }
  void put(const Known& check, std::uint64_t random = 0) { schedule_.put(check.shared(), now_, random); }
  std::vector<CheckSchedule::Run> start() { return schedule_.start(now_); }
  // Moves the clock to whatever comes next, and starts that.
  std::vector<CheckSchedule::Run> next() {
    now_ = std::max(now_, schedule_.nextWake().value());
    return start();
  }
  void finish(const CheckSchedule::Run& run, CheckStatus status, std::string output = "") {
    schedule_.finish(run, {status, std::move(output)}, now_);
  }
  std::vector<std::string> changed() const {
    std::vector<std::string> names;
    for (const auto& change : schedule_.changes(100)) names.push_back(change.check);
    return names;
  }

  CheckSchedule schedule_;
  MonotonicTime now_{1000s};
};

TEST_F(Schedule, ANewCheckRunsSoonAndThenOnceInEachInterval) {
  put(http("a"), 700'000'000);
  const MonotonicTime begin = now_;
  finish(next().at(0), CheckStatus::Passing);
  EXPECT_EQ(now_ - begin, 700ms);
  finish(next().at(0), CheckStatus::Passing);
  EXPECT_LE(now_ - begin, 10'700ms) << "the second run comes at a random moment";
  for (int i = 0; i < 3; ++i) {
    const MonotonicTime before = now_;
    const auto run = next().at(0);
    EXPECT_EQ(now_ - before, 10s);
    now_ += 1s;
    finish(run, CheckStatus::Passing);
    now_ -= 1s;
  }
}

TEST_F(Schedule, AMovedTtlCheckKeepsItsStatusForOneTtlFromTheFirstMove) {
  for (const Duration sinceFirstMove : {0s, 20s, 45s}) {
    Known check = ttl("a", 30s);
    check.unconfirmedFor = sinceFirstMove;
    put(check);
    const MonotonicTime arrival = now_;
    EXPECT_THAT(changed(), IsEmpty());
    next();
    EXPECT_EQ(now_ - arrival, std::max<Duration>(30s - sinceFirstMove, 0s));
    EXPECT_EQ(schedule_.statusOf("a"), CheckStatus::Critical);
    schedule_.remove("a");
  }
}

TEST_F(Schedule, OnlyAReportConfirmsTheStatusOfAMovedTtlCheck) {
  Known check = ttl("a", 30s);
  check.unconfirmedFor = 0s;
  check.resumed = {{CheckStatus::Passing}, now_ + 10s};
  put(check);
  EXPECT_THAT(changed(), IsEmpty()) << "a restart of the node says nothing about the instance";
  schedule_.report("a", {CheckStatus::Passing}, now_);
  EXPECT_THAT(changed(), ElementsAre("a"));
  put(ttl("a", 30s));
  EXPECT_THAT(changed(), IsEmpty());
}

TEST_F(Schedule, MovesDoNotRestartTheCountOfFailures) {
  for (const Duration sinceFirstMove : {0s, 20s}) {
    Known check = http("a");
    check.definition.failuresBeforeCritical = 3;
    check.unconfirmedFor = sinceFirstMove;
    put(check);
    finish(next().at(0), CheckStatus::Critical);
    EXPECT_EQ(schedule_.statusOf("a"), sinceFirstMove == 0s ? CheckStatus::Passing : CheckStatus::Critical);
    schedule_.remove("a");
  }
}

TEST_F(Schedule, ChecksThatAreDefinedTogetherDoNotStayTogether) {
  CheckSchedule many;
  std::uint64_t random = 88172645463325252;
  for (int i = 0; i < 1000; ++i) {
    random ^= random << 13, random ^= random >> 7, random ^= random << 17;
    many.put(http("check " + std::to_string(i)).shared(), now_, random);
  }
  std::map<int, int> inSecond;
  while (*many.nextWake() < now_ + 40s) {
    const MonotonicTime at = *many.nextWake();
    for (const auto& run : many.start(at)) {
      ++inSecond[static_cast<int>((at - now_) / 1s)];
      many.finish(run, {CheckStatus::Passing}, at);
    }
  }
  for (int second = 15; second < 35; ++second) EXPECT_NEAR(inSecond[second], 100, 60) << second;
}

TEST_F(Schedule, ACheckHasOneRunAtATimeAndALateOneDelaysTheNext) {
  put(http("a"));
  const auto run = start().at(0);
  now_ += 25s;
  EXPECT_THAT(start(), IsEmpty());
  EXPECT_EQ(schedule_.nextWake(), std::nullopt);
  finish(run, CheckStatus::Passing);
  EXPECT_EQ(start().size(), 1u);
}

TEST_F(Schedule, OnlyAChangeOfStatusIsNews) {
  put(http("a"));
  auto run = start().at(0);
  finish(run, CheckStatus::Passing, "fine");
  EXPECT_THAT(changed(), IsEmpty());
  run = next().at(0);
  finish(run, CheckStatus::Critical, "connection refused");
  ASSERT_THAT(changed(), ElementsAre("a"));
  EXPECT_EQ(schedule_.changes(1)[0].result.output, "connection refused");
  put(http("a", CheckStatus::Critical));  // the cluster has it
  EXPECT_THAT(changed(), IsEmpty());
  run = next().at(0);
  finish(run, CheckStatus::Passing);
  finish(next().at(0), CheckStatus::Critical);
  EXPECT_THAT(changed(), IsEmpty()) << "it is as the cluster knows it again, before anybody was told";
}

TEST_F(Schedule, ARunOfAnEarlierDefinitionCountsForNothing) {
  put(http("a"));
  const auto run = start().at(0);
  Known other = http("a");
  other.definition.target = "http://127.0.0.1:2/";
  put(other);
  finish(run, CheckStatus::Critical);
  EXPECT_THAT(changed(), IsEmpty());
  EXPECT_EQ(start().at(0).spec.target, other.definition.target);
}

TEST_F(Schedule, RunsWaitForEachOtherWhenDescriptorsAreShort) {
  schedule_.limitDescriptors(3);
  for (const char* id : {"a", "b", "c", "d", "e"}) put(http(id));
  auto runs = start();
  ASSERT_EQ(runs.size(), 3u);
  put(ttl("t", 1s));
  now_ += 1s;
  EXPECT_THAT(start(), IsEmpty());
  EXPECT_THAT(changed(), ElementsAre("t")) << "a time to live needs no turn";
  finish(runs[0], CheckStatus::Passing);
  EXPECT_EQ(start().size(), 1u);
  schedule_.remove(runs[1].check);
  EXPECT_EQ(start().size(), 1u) << "a removed one makes room, too";
}

TEST_F(Schedule, ChecksThatHangLeaveDescriptorsToTheOthers) {
  schedule_.limitDescriptors(8);
  put(http("quick"));
  finish(start().at(0), CheckStatus::Passing);
  finish(next().at(0), CheckStatus::Passing);
  for (int i = 0; i < 20; ++i) put(http("hangs " + std::to_string(i)));
  EXPECT_EQ(start().size(), 7u);
  EXPECT_TRUE(schedule_.lacksRoom(now_));
  EXPECT_EQ(next().at(0).check, "quick");
}

TEST_F(Schedule, ARunThatTheNodeHasMissedChangesNothingAndIsRepeated) {
  put(http("a"));
  const MonotonicTime begin = now_;
  schedule_.finish(start().at(0), missedRun("Too many open files"), now_);
  EXPECT_THAT(changed(), IsEmpty());
  EXPECT_EQ(next().size(), 1u);
  EXPECT_EQ(now_ - begin, 1s);
}

TEST_F(Schedule, ResultsInARowChangeTheStatus) {
  Known check = http("a");
  check.definition.successesBeforePassing = check.definition.failuresBeforeWarning = 2;
  check.definition.failuresBeforeCritical = 4;
  put(check);
  std::string statuses;
  for (const char result : std::string("cpcccccpccpppwp")) {
    finish(next().at(0), result == 'c'   ? CheckStatus::Critical
                         : result == 'w' ? CheckStatus::Warning
                                         : CheckStatus::Passing);
    statuses += toString(schedule_.statusOf("a").value_or(CheckStatus::Critical)).front();
  }
  EXPECT_EQ(statuses, "pppwwccccccppwp");
}

TEST_F(Schedule, FailuresAreNoWarningUnlessThatIsAskedFor) {
  Known check = http("a");
  check.definition.failuresBeforeCritical = 2;
  check.definition.outputBytes = 4;
  put(check);
  finish(next().at(0), CheckStatus::Critical);
  EXPECT_THAT(changed(), IsEmpty());
  finish(next().at(0), CheckStatus::Critical, "connection refused");
  EXPECT_EQ(schedule_.changes(1).at(0).result.output, "conn");
}

TEST_F(Schedule, AFailureThatCountsAsAWarningIsNotAPass) {
  Known check = http("a");
  check.definition.failuresBeforeWarning = 1;
  check.definition.failuresBeforeCritical = 3;
  put(check);
  finish(next().at(0), CheckStatus::Critical);
  EXPECT_FALSE(schedule_.hasEverPassed("a"));
  finish(next().at(0), CheckStatus::Passing);
  finish(next().at(0), CheckStatus::Critical);
  EXPECT_TRUE(schedule_.hasEverPassed("a"));
}

TEST_F(Schedule, AFailureLiftsNoCheckThatTheClusterHasMadeCritical) {
  Known check = http("a");
  check.definition.failuresBeforeWarning = 1;
  check.definition.failuresBeforeCritical = 3;
  put(check);
  finish(next().at(0), CheckStatus::Critical);
  ASSERT_EQ(schedule_.statusOf("a"), CheckStatus::Warning);
  check.status = CheckStatus::Critical;
  schedule_.put(check.shared(), now_, 0);
  EXPECT_EQ(schedule_.statusOf("a"), CheckStatus::Critical);
}

TEST_F(Schedule, ATimeToLiveGoesOnWhereItWasBeforeARestart) {
  Known over = ttl("over", 30s), lasts = ttl("lasts", 30s, CheckStatus::Critical);
  over.resumed = {{CheckStatus::Passing}, now_ - 1s};
  lasts.resumed = {{CheckStatus::Passing}, now_ + 5s};
  Known reported = over;
  reported.definition.id = "reported";
  put(ttl("over", 30s));
  put(ttl("reported", 30s));
  schedule_.report("reported", {CheckStatus::Passing}, now_);
  for (const auto& check : {over, lasts, reported}) put(check);
  EXPECT_EQ(schedule_.statusOf("reported"), CheckStatus::Passing);
  EXPECT_EQ(schedule_.statusOf("over"), CheckStatus::Critical);
  EXPECT_EQ(schedule_.statusOf("lasts"), CheckStatus::Passing);
  EXPECT_EQ(schedule_.ttlReports().at("lasts").endsAt, now_ + 5s);
}

TEST_F(Schedule, AServiceIsNotRemovedBeforeItsCheckHasRun) {
  Known check = http("a", CheckStatus::Critical);
  check.definition.deregisterAfter = 1s;
  put(check);
  const auto run = start().at(0);
  now_ += 2s;
  EXPECT_THAT(schedule_.expired(now_), IsEmpty());
  finish(run, CheckStatus::Critical);
  EXPECT_THAT(schedule_.expired(now_ + 1s), ElementsAre("web"));
}

TEST_F(Schedule, StartsDeregisterAfterAgainWhenMaintenanceEnds) {
  Known check = ttl("a", 0s, CheckStatus::Critical);
  check.definition.deregisterAfter = 60s;
  put(check);
  now_ += 59s;
  check.inMaintenance = true;
  put(check);
  now_ += 600s;
  schedule_.report("a", {CheckStatus::Critical}, now_);
  EXPECT_EQ(schedule_.nextWake(), std::nullopt);
  check.inMaintenance = false;
  put(check);
  EXPECT_THAT(schedule_.expired(now_ + 59s), IsEmpty());
  EXPECT_THAT(schedule_.expired(now_ + 60s), ElementsAre("web"));
}

TEST_F(Schedule, GivesAMovedInstanceItsTtlBeforeItCountsAsCritical) {
  Known check = ttl("a", 600s, CheckStatus::Critical);
  check.definition.deregisterAfter = 60s;
  check.awaitsReport = true;
  put(check);
  EXPECT_THAT(schedule_.expired(now_ + 599s), IsEmpty());
  next();
  EXPECT_THAT(schedule_.expired(now_ + 60s), ElementsAre("web"));
}

TEST_F(Schedule, AServiceThatFallsSilentIsCritical) {
  put(ttl("a", 30s, CheckStatus::Critical));
  ASSERT_TRUE(schedule_.report("a", {CheckStatus::Passing, "here"}, now_));
  EXPECT_THAT(changed(), ElementsAre("a"));
  put(ttl("a", 30s));
  now_ += 20s;
  schedule_.report("a", {CheckStatus::Passing}, now_);
  now_ += 29s;
  start();
  EXPECT_THAT(changed(), IsEmpty());
  now_ += 1s;
  start();
  ASSERT_THAT(changed(), ElementsAre("a"));
  EXPECT_EQ(schedule_.changes(1)[0].result.output, "TTL expired");
  EXPECT_EQ(schedule_.nextWake(), std::nullopt);
  EXPECT_FALSE(schedule_.report("b", {CheckStatus::Passing}, now_));
  put(http("h"));
  EXPECT_FALSE(schedule_.report("h", {CheckStatus::Passing}, now_)) << "it says nothing itself";
}

TEST_F(Schedule, AStatusWithoutATimeToLiveStays) {
  put(ttl("maintenance", 0s, CheckStatus::Critical));
  EXPECT_EQ(schedule_.nextWake(), std::nullopt);
  EXPECT_TRUE(schedule_.report("maintenance", {CheckStatus::Passing}, now_));
  EXPECT_EQ(schedule_.nextWake(), std::nullopt);
}

TEST_F(Schedule, OfAResultThatIsNoNewsOnlyTheBeginningIsKept) {
  const std::string said(kMaxCheckOutput, 'o');
  put(ttl("a", 10s));
  schedule_.report("a", {CheckStatus::Warning, said}, now_);
  EXPECT_EQ(schedule_.changes(1).at(0).result.output, said);
  schedule_.report("a", {CheckStatus::Passing, said}, now_);
  put(ttl("a", 10s, CheckStatus::Warning));
  EXPECT_EQ(schedule_.changes(1).at(0).result.output, said.substr(0, 253) + "...");
}

TEST_F(Schedule, AServiceThatIsCriticalForTooLongIsToBeRemoved) {
  Known check = ttl("a", 0s, CheckStatus::Critical);
  check.definition.deregisterAfter = 60s;
  put(check);
  now_ += 59s;
  EXPECT_THAT(schedule_.expired(now_), IsEmpty());
  schedule_.report("a", {CheckStatus::Warning}, now_);
  now_ += 60s;
  EXPECT_THAT(schedule_.expired(now_), IsEmpty()) << "a warning is not critical";
  schedule_.report("a", {CheckStatus::Critical}, now_);
  now_ += 60s;
  EXPECT_THAT(schedule_.expired(now_), ElementsAre("web"));
  EXPECT_THAT(schedule_.expired(now_), IsEmpty());
  now_ += 5s;
  EXPECT_THAT(schedule_.expired(now_), ElementsAre("web")) << "it is still there";
  schedule_.remove("a");
  EXPECT_EQ(schedule_.nextWake(), std::nullopt);
}

}  // namespace
}  // namespace clusterkit
