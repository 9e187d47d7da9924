// The leader's planner on real states, with workers that obey at once and a clock that the story moves.
#include <cmath>
#include <functional>
#include <random>

#include "groups/group_fixture.hpp"
#include "groups/group_planner.hpp"
#include "groups/worker_leases.hpp"

namespace clusterkit {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class Planner : public GroupFixture {
 protected:
  struct Move {
    std::string partition;
    MonotonicTime at;
  };

  void begin(std::uint32_t partitions, int workers) {
    newLeader();
    apply(SetGroup{"mail", partitions});
    for (int w = 0; w < workers; ++w) apply(report("worker-" + std::to_string(w)));
    pass(1s);
  }
  void newLeader() { planner_ = std::make_unique<GroupPlanner>(state(), time_); }
  void apply(CommandBody body) {
    must(std::move(body));
    for (const GroupChange& change : eventsOf<GroupChange>()) planner_->onChange(state(), change, time_);
  }

  void pass(Duration time) {
    const MonotonicTime end = time_ + time;
    while (planner_->nextWake() <= end) {
      time_ = std::max(time_, planner_->nextWake());
      if (auto decision = planner_->decide(state(), time_)) {
        apply(decision->command);
        planner_->done(decision->group, true, time_);
      }
      if (obeys_ && group().releasing > 0) releaseAll();
    }
    time_ = end;
  }
  void releaseAll() {
    std::vector<ReportWorker> releases;
    state().forEachPartition("mail", [&](const GroupPartition& one) {
      if (one.state != GrantState::Releasing) return;
      releases.push_back(release(one.worker, one.name, one.epoch));
      moves_.push_back({one.name, time_});
    });
    for (const ReportWorker& one : releases) apply(one);
  }

  // Workers report every 2.5 s, as those with a ttl of 10 s do.
  void work(Duration time, const std::function<double(std::uint32_t)>& loadOf) {
    for (const MonotonicTime end = time_ + time; time_ < end; pass(2500ms))
      state().forEachPartition("mail", [&](const GroupPartition& one) {
        planner_->onLoad(state(), worker(one.worker), one.name, loadOf(parsePartitionId(one.name)->value),
                         time_);
      });
  }
  double busiest(const std::function<double(std::uint32_t)>& loadOf) const {
    std::map<std::string, double> loads;
    double most = 0;
    state().forEachPartition("mail", [&](const GroupPartition& one) {
      most = std::max(most, loads[one.worker] += loadOf(parsePartitionId(one.name)->value));
    });
    return most;
  }
  std::vector<int> shares() const {
    std::vector<int> counts;
    state().forEachWorker("mail", [&](const WorkerRecord& one) {
      counts.push_back(0);
      state().forEachPartitionOf(one, [&counts](const GroupPartition&) { ++counts.back(); });
    });
    return counts;
  }
  void expectPace() const {
    std::map<std::string, MonotonicTime> last;
    const std::size_t aMinute = group().partitions / 20;
    for (std::size_t i = 0; i < moves_.size(); ++i) {
      EXPECT_TRUE(i < aMinute || moves_[i].at - moves_[i - aMinute].at >= 1min) << "move " << i;
      const auto [known, first] = last.try_emplace(moves_[i].partition, moves_[i].at);
      EXPECT_TRUE(first || moves_[i].at - std::exchange(known->second, moves_[i].at) >= 5min) << known->first;
    }
  }

  MonotonicTime time_{1h};
  std::unique_ptr<GroupPlanner> planner_;
  std::vector<Move> moves_;
  bool obeys_ = true;
};

TEST_F(Planner, MakesOnePlanForJoinsThatComeTogetherAndThenSleeps) {
  newLeader();
  apply(SetGroup{"mail", 12});
  for (const char* id : {"ann", "bob", "cy"}) {
    apply(report(id));
    pass(150ms);
  }
  pass(1s);
  EXPECT_THAT(shares(), ElementsAre(4, 4, 4));
  EXPECT_THAT(moves_, IsEmpty());
  EXPECT_EQ(planner_->nextWake(), MonotonicTime::max());
}

TEST_F(Planner, GrantsWhatIsFreeWhileOthersJoin) {
  begin(12, 3);
  apply(report("new"));
  apply(expiry("worker-0"));
  pass(10ms);
  EXPECT_EQ(group().withoutWorker(), 0U);
  pass(1s);
  EXPECT_THAT(shares(), ElementsAre(4, 4, 4));
  EXPECT_THAT(moves_, IsEmpty());
}

TEST_F(Planner, EmptiesADrainedWorkerUnlessItIsTheLastOne) {
  begin(6, 2);
  apply(PinPartition{"mail", "partition-0", "worker-0"});
  apply(ControlWorker{"mail", "worker-0", ControlWorker::Action::Drain});
  pass(1s);
  EXPECT_THAT(shares(), ElementsAre(0, 6));
  apply(ControlWorker{"mail", "worker-1", ControlWorker::Action::Drain});
  pass(1s);
  EXPECT_THAT(shares(), ElementsAre(0, 6));
  apply(ControlWorker{"mail", "worker-1", ControlWorker::Action::Undrain});
  apply(ControlWorker{"mail", "worker-0", ControlWorker::Action::Undrain});
  pass(1s);
  EXPECT_THAT(shares(), ElementsAre(3, 3));
  EXPECT_EQ(stateOf("partition-0"), "held by worker-0");
}

TEST_F(Planner, MovesNothingForARestartWithinTheGrace) {
  begin(10, 3);
  apply(SetGroup{.group = "mail", .grace = 1min});
  const std::vector<int> before = shares();
  ReportWorker leaving = report("worker-0");
  leaving.leaving = true;
  apply(leaving);
  pass(1s);
  apply(EndWorker{"mail", "worker-0", "1"});
  pass(30s);
  apply(report("worker-0", "2"));
  pass(1s);
  EXPECT_EQ(shares(), before);
  EXPECT_EQ(group().withoutWorker(), 0U);
  EXPECT_THAT(moves_, IsEmpty());
}

TEST_F(Planner, EvictsAWorkerThatDoesNotRelease) {
  begin(2, 1);
  obeys_ = false;
  apply(report("new"));
  pass(59s);
  EXPECT_EQ(worker("worker-0").status, WorkerStatus::Active);
  pass(2s);
  EXPECT_EQ(worker("worker-0").status, WorkerStatus::Evicted);
  apply(expiry("worker-0"));
  pass(2s);
  EXPECT_THAT(shares(), ElementsAre(2));
}

TEST_F(Planner, TimesEachReleaseFromItsOwnOrder) {
  begin(3, 3);
  obeys_ = false;
  const std::string first = partition("partition-2").worker, second = partition("partition-0").worker;
  const std::string third = partition("partition-1").worker;
  apply(ControlWorker{"mail", first});
  pass(30s);
  apply(ControlWorker{"mail", second});
  pass(31s);
  EXPECT_EQ(worker(first).status, WorkerStatus::Evicted);
  EXPECT_NE(worker(second).status, WorkerStatus::Evicted);

  // The same partition is ordered away again, with no plan in between.
  apply(release(second, "partition-0", partition("partition-0").epoch));
  ASSERT_EQ(partition("partition-0").worker, third);
  apply(report("new"));
  apply(AssignPartitions{"mail", {{"partition-0", "new"}}});
  pass(59s);
  EXPECT_NE(worker(third).status, WorkerStatus::Evicted);
  pass(2s);
  EXPECT_EQ(worker(third).status, WorkerStatus::Evicted);
}

TEST_F(Planner, SettlesAfterOneEvictionWhenNoWorkerReleasesInTime) {
  begin(8, 1);
  obeys_ = false;
  apply(report("new"));
  pass(61s);
  apply(expiry("worker-0"));
  pass(250ms);
  apply(report("worker-0"));
  pass(5min);
  EXPECT_THAT(shares(), ElementsAre(4, 4));
  EXPECT_EQ(group().releasing, 0U);
}

TEST_F(Planner, SparesAWorkerWhoseReleaseTheLogDoesNotTake) {
  begin(2, 1);
  obeys_ = false;
  apply(report("new"));
  for (int round = 0; round < 5; ++round) {
    pass(30s);
    planner_->onReport(release("worker-0", "partition-1", partition("partition-1").epoch), time_);
  }
  EXPECT_EQ(worker("worker-0").status, WorkerStatus::Active);
}

TEST_F(Planner, EvictsAWorkerThatNeverEndsItsLeave) {
  begin(2, 2);
  apply(SetGroup{.group = "mail", .grace = 1h});
  ReportWorker leaving = release("worker-0", "partition-0", partition("partition-0").epoch);
  leaving.leaving = true;
  apply(leaving);
  pass(61s);
  EXPECT_EQ(worker("worker-0").status, WorkerStatus::Evicted);
}

TEST_F(Planner, DoesNotCountAnEarlierWaitAgainstALeave) {
  const auto confirm = [this](const std::string& id) {
    ReportWorker confirmation = report(id);
    confirmation.partitions = 4;
    apply(confirmation);
  };
  begin(2, 2);
  apply(SetGroup{.group = "mail", .grace = 1h});
  apply(expiry("worker-0"));
  for (std::size_t run = 0; run < kMaxExpiredRuns; ++run) {
    must(report("loop", std::to_string(run)));
    must(expiry("loop"));
  }
  apply(SetGroup{"mail", 4});
  confirm("worker-1");
  apply(report("worker-0"));
  ASSERT_TRUE(worker("worker-0").countUnknown);
  pass(30s);
  confirm("worker-0");
  pass(1min);

  obeys_ = false;
  ReportWorker leaving = report("worker-0");
  leaving.leaving = true;
  apply(leaving);
  pass(59s);
  EXPECT_EQ(worker("worker-0").status, WorkerStatus::Leaving);
}

TEST_F(Planner, GrantsAllOfALargeGroupInCommandsThatFitTheLog) {
  begin(5000, 3);
  EXPECT_EQ(group().withoutWorker(), 0U);
  EXPECT_GT(partition("partition-4999").epoch, partition("partition-0").epoch);
}

TEST_F(Planner, GrantsNothingForTheLongestTtlAfterARestore) {
  begin(4, 1);
  restore(ClusterState(state()));
  newLeader();
  apply(report("worker-0"));
  pass(59s);
  EXPECT_EQ(group().granted, 0U);
  pass(2s);
  EXPECT_EQ(group().granted, 4U);
}

TEST_F(Planner, BringsZipfLoadsWithinTenPercentOfTheBestAtItsPace) {
  std::vector<double> loads;
  double total = 0;
  for (int rank = 1; rank <= 1024; ++rank) total += loads.emplace_back(std::pow(rank, -0.7));
  std::mt19937 random(7);
  std::ranges::shuffle(loads, random);
  const auto zipf = [&loads](std::uint32_t p) { return loads[p]; };
  std::uniform_real_distribution jitter(0.8, 1.2);
  const auto noisy = [&](std::uint32_t p) { return loads[p] * jitter(random); };
  begin(1024, 20);
  ASSERT_GT(busiest(zipf), 1.5 * total / 20);
  work(4min, noisy);
  EXPECT_LT(busiest(zipf), 1.1 * total / 20);
  expectPace();

  moves_.clear();
  newLeader();
  work(6min, noisy);
  EXPECT_THAT(moves_, IsEmpty()) << "neither the jitter nor a new leader moves anything";
}

TEST_F(Planner, MovesNothingForLoadsThatOnlyJitter) {
  std::mt19937 random(3);
  std::uniform_real_distribution jitter(80.0, 120.0);
  for (const auto& [partitions, workers] : {std::pair(4U, 3), {16U, 4}, {17U, 4}, {64U, 20}, {200U, 7}}) {
    found(kNewestLevel);
    begin(partitions, workers);
    work(15min, [&](std::uint32_t) { return jitter(random); });
    EXPECT_THAT(moves_, IsEmpty()) << partitions << " partitions on " << workers;
  }
}

TEST_F(Planner, CountsPartitionsAgainWhenNoLoadsComeAnyMore) {
  begin(40, 2);
  work(4min, [](std::uint32_t p) { return p == 0 ? 11 : 1; });
  EXPECT_THAT(shares(), ElementsAre(16, 24));
  expectPace();
  pass(6min);
  EXPECT_FALSE(group().byLoad);
  EXPECT_THAT(shares(), ElementsAre(20, 20));
}

using Leases = GroupFixture;

TEST_F(Leases, EndOnceAndAreNotRenewedFromThenOn) {
  must(ReportWorker{"mail", "ann", "1", 4, 10s});
  const MonotonicTime elected(1h);
  WorkerLeases leases(state(), elected);
  EXPECT_EQ(leases.nextExpiry(), elected + 10s);
  EXPECT_TRUE(leases.renew(worker("ann"), elected + 9s));
  EXPECT_THAT(leases.takeExpired(state(), elected + 18s, 9), IsEmpty());
  const std::vector<EndWorker> ends = leases.takeExpired(state(), elected + 19s, 9);
  ASSERT_EQ(ends.size(), 1U);
  EXPECT_FALSE(leases.renew(worker("ann"), elected + 19s));

  for (const CommandBody& command : {CommandBody(ends[0]), CommandBody(report("ann"))}) {
    must(command);
    leases.onChange(state(), eventsOf<GroupChange>().at(0), elected + 20s);
  }
  leases.stillThere(ends[0], elected + 21s);
  EXPECT_EQ(leases.nextExpiry(), elected + 30s) << "the late doubt is about the earlier lease";
}

TEST_F(Leases, DoNotBeginAgainByARequestThatALeaveHasOvertaken) {
  must(ReportWorker{"mail", "ann", "1", 4});
  const MonotonicTime now(1h);
  WorkerLeases leases(state(), now);
  must(EndWorker{"mail", "ann", "1"});
  leases.onChange(state(), eventsOf<GroupChange>().at(0), now);
  EXPECT_TRUE(leases.hasJustLeft(report("ann"), now + 1s));
  EXPECT_FALSE(leases.hasJustLeft(report("ann", "2"), now + 1s));
}

}  // namespace
}  // namespace clusterkit
