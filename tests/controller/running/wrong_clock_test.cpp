// One node's clock is wrong by an hour, and no event is dated by it. Complete nodes run on simulated time.
#include <gtest/gtest.h>

#include "simulation/cluster.hpp"
#include "simulation/duties_plan.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

class WrongClock : public testing::Test {
 protected:
  void SetUp() override {
    cluster_.emplace(plan_, Trace::Echo::Silent);
    cluster_->found();
    ASSERT_TRUE(cluster_->verdict().holds()) << cluster_->verdict().violation()->detail;
  }
  // How far the newest stamp is ahead of the right time, once the cluster has one more.
  Duration errorOfNextStamp() {
    const auto leads = [&] { return cluster_->leader() != nullptr; };
    EXPECT_TRUE(cluster_->runUntil(leads, 10s));
    SimNode& leader = *cluster_->leader();
    bool written = false;
    leader.coordinator().propose(SetValue{"k", "v", {}}, {}, leader.loop().now() + 10s,
                                 [&](const WriteResult&) { written = true; });
    EXPECT_TRUE(cluster_->runUntil([&] { return written; }, 11s));
    return leader.coordinator().current().lastStamp - rightTime();
  }
  // Returns the time of the node whose clock is never changed.
  WallTime rightTime() { return cluster_->node(right_)->loop().wall(); }
  MemberId anotherThan(MemberId one) const {
    for (const MemberId member : cluster_->members())
      if (member != one) return member;
    return {};
  }

  Plan plan_ = withDuties(3);
  std::optional<Cluster> cluster_;
  MemberId right_;
};

TEST_F(WrongClock, OfTheLeaderDatesNothing) {
  SimNode& leader = *cluster_->leader();
  right_ = anotherThan(leader.member());
  cluster_->runFor(2s);
  leader.loop().shiftWall(1h);
  EXPECT_LE(errorOfNextStamp(), 1s) << "at once";
  cluster_->runFor(2s);
  EXPECT_LE(errorOfNextStamp(), 1s);
}

TEST_F(WrongClock, OfTheNextLeaderDatesNothing) {
  const MemberId old = cluster_->leader()->member();
  const MemberId next = anotherThan(old);
  cluster_->node(next)->loop().shiftWall(1h);
  cluster_->runFor(2s);
  right_ = old;
  cluster_->leader()->coordinator().consensus().stepDown(next, [](const CallOutcome&) {});
  ASSERT_TRUE(cluster_->runUntil(
      [&] { return cluster_->leader() != nullptr && cluster_->leader()->member() == next; }, 10s));
  EXPECT_LE(errorOfNextStamp(), 1s);
}

// Nobody has heard a leader in this run, so the first one asks the others.
TEST_F(WrongClock, AfterARestartOfAllDatesNothing) {
  const std::vector<MemberId> all = cluster_->members();
  for (const MemberId member : all) cluster_->kill(member);
  cluster_->runFor(10ms);
  for (const MemberId member : all) cluster_->start(member);
  right_ = all[0];
  cluster_->node(all[1])->loop().shiftWall(1h);
  ASSERT_TRUE(cluster_->runUntil([&] { return cluster_->leader() != nullptr; }, 10s));
  if (cluster_->leader()->member() != all[1]) {
    cluster_->runFor(2s);
    cluster_->leader()->coordinator().consensus().stepDown(all[1], [](const CallOutcome&) {});
    cluster_->runFor(2s);
  }
  EXPECT_LE(errorOfNextStamp(), 1s);
}

}  // namespace
}  // namespace clusterkit::sim
