// The monitor on real request paths, with a consensus plugin that reports nothing but the outcomes of calls.
#include "cluster/replication/serving_monitor.hpp"

#include <gtest/gtest.h>

#include "cluster/replication/scripted_cluster.hpp"

namespace clusterkit::test {
namespace {

using namespace std::chrono_literals;

bool serves(const ServingMonitor& monitor) { return monitor.status().caughtUp && !monitor.isStalled(); }

class ServingMonitoring : public testing::Test {
 protected:
  ServingMonitoring() {
    cluster_.start(1);
    cluster_.start(2);
    cluster_.found();
    cluster_.node(2).consensus.object->lastIndex = 0;  // its commit index: nothing is left to apply
    for (const std::uint64_t member : {1U, 2U}) at(member).start();
    at(2).onStall([this] { ++notices_; });
    cluster_.runFor(10ms);
  }

  ServingMonitor& at(std::uint64_t member) { return cluster_.node(member).coordinator.serving(); }
  std::vector<Wait> waitsAt(std::uint64_t member) {
    return at(member).status().stall.value_or(Stall()).waits;
  }

  ScriptedCluster cluster_;
  int notices_ = 0;
};

TEST_F(ServingMonitoring, WritesNothingWhenIdle) {
  const std::size_t entries = cluster_.log().size();
  EXPECT_FALSE(cluster_.runUntil([&] { return !serves(at(1)) || !serves(at(2)); }, 20s));
  EXPECT_EQ(cluster_.log().size(), entries);
  EXPECT_TRUE(cluster_.node(2).store.seqs.empty());
}

TEST_F(ServingMonitoring, NamesTheOwnDiskWhenReadsStopWhileItHangs) {
  ScriptedNode& node = cluster_.node(2);
  node.stack->store().putMeta("core.test", "never durable", [](const CallOutcome&) {});
  node.consensus.answersBarriers = false;
  cluster_.runFor(5s);
  EXPECT_FALSE(serves(at(2)));
  EXPECT_EQ(waitsAt(2), (std::vector<Wait>{{WaitCause::Disk, MemberId(2)}}));
  EXPECT_EQ(notices_, 1);
  EXPECT_EQ(node.log.count("requests_stalled"), 1U);
  EXPECT_EQ(node.log.count("disk_slow"), 1U);

  node.store.object->durable(1);
  node.consensus.answersBarriers = true;
  EXPECT_TRUE(cluster_.runUntil([&] { return serves(at(2)); }, 2s));
  EXPECT_EQ(node.log.count("requests_resumed"), 1U);
}

TEST_F(ServingMonitoring, StaysStalledWhenAPatientClientsReadCompletesLate) {
  ScriptedNode& node = cluster_.node(2);
  node.consensus.answersBarriers = false;
  bool read = false;
  node.coordinator.readBarrier(node.loop.now() + 10s,
                               [&](const Result<LogIndex>& point) { read = point.ok(); });
  cluster_.runFor(1ms);
  const ck_token token = node.consensus.object->barriers.back();
  cluster_.runFor(7s);
  node.consensus.object->host.complete(token, CK_OK, std::uint64_t{0});
  EXPECT_FALSE(cluster_.runUntil([&] { return serves(at(2)); }, 1s));
  EXPECT_TRUE(read);
}

TEST_F(ServingMonitoring, StaysStalledWhileItsLinkLosesLargeMessages) {
  cluster_.faults = [](const CarriedMessage& message) { return message.bytes.size() > 400 ? 0 : 1; };
  cluster_.propose(2, SetValue{"k", std::string(600, 'v'), {}}, {}, 100ms);
  cluster_.runFor(5s);
  EXPECT_FALSE(cluster_.runUntil([&] { return serves(at(2)); }, 10s));

  cluster_.faults = [](const CarriedMessage&) { return 1; };
  EXPECT_TRUE(cluster_.runUntil([&] { return serves(at(2)); }, 10s));
}

TEST_F(ServingMonitoring, ProbesWithAWriteThatChangesNothingAfterTheClientHasGivenUp) {
  cluster_.faults = [](const CarriedMessage&) { return 0; };
  cluster_.propose(2, SetValue{"k", "v", {}}, {}, 100ms);
  cluster_.runFor(5s);
  EXPECT_EQ(waitsAt(2), (std::vector<Wait>{{WaitCause::Link, MemberId(1)}}));
  EXPECT_FALSE(cluster_.runUntil([&] { return serves(at(2)); }, 10s));
  EXPECT_TRUE(serves(at(1)));

  const std::size_t entries = cluster_.log().size();
  const EventSeq nextEvent = cluster_.node(2).coordinator.current().nextEvent;
  cluster_.faults = [](const CarriedMessage&) { return 1; };
  EXPECT_TRUE(cluster_.runUntil([&] { return serves(at(2)); }, 5s));
  cluster_.runFor(10s);
  EXPECT_EQ(cluster_.log().size(), entries + 1);
  EXPECT_EQ(cluster_.node(2).coordinator.current().nextEvent, nextEvent);
}

TEST_F(ServingMonitoring, StallsAFollowerWhileItsLeaderReportsThatItCannotCommit) {
  NodeConditions news;
  news.slowDisks = {{MemberId(3), 9s}};
  news.commitWait = CommitWait{LogIndex(7), true, {MemberId(3)}};
  at(2).setConditions(news);
  cluster_.runFor(300ms);
  EXPECT_EQ(waitsAt(2), (std::vector<Wait>{{WaitCause::Disk, MemberId(3)}}));
  cluster_.node(2).consensus.object->lastIndex = 8;
  cluster_.runFor(300ms);
  EXPECT_TRUE(serves(at(2)));
}

}  // namespace
}  // namespace clusterkit::test
