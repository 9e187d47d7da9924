// Hook sinks under what may go wrong: kills, slowness, failure, a history that is cut.
#include <atomic>
#include <iostream>
#include <set>
#include <thread>

#include "e2e/support/hooked_cluster.hpp"
#include "e2e/support/node_log.hpp"

namespace clusterkit::test {
namespace {

// Writes at a steady rate, so that there is always something to deliver, as many as are allowed: a slow
// machine shall not gather minutes of deliveries. One event a write.
class Writes {
 public:
  Writes(std::uint16_t port, int allowed) : start_(std::chrono::steady_clock::now()), allowed_(allowed) {
    for (int writer = 0; writer < kWriters; ++writer)
      threads_.emplace_back([this, port, writer] {
        for (int i = writer; !stop_; i += kWriters) {
          std::this_thread::sleep_until(start_ + 1s * i / kPerSecond);
          eventually([&] { return i < allowed_ || stop_; }, 5min);
          const std::string target = "/v1/kv/w" + std::to_string(writer);
          if (http(port, {.method = "PUT", .target = target, .body = std::to_string(i)}, 2s).status == 200)
            ++done_;
        }
      });
  }
  ~Writes() {
    stop_ = true;
    for (std::thread& thread : threads_) thread.join();
  }
  void allow(int more) { allowed_ += more; }
  double perSecond() const {
    return done_ / std::chrono::duration<double>(std::chrono::steady_clock::now() - start_).count();
  }

 private:
  static constexpr int kWriters = 4;
  static constexpr int kPerSecond = 200;
  const std::chrono::steady_clock::time_point start_;
  std::atomic<int> allowed_;
  std::atomic<int> done_{0};
  std::atomic<bool> stop_{false};
  std::vector<std::thread> threads_;
};

// In order, without a hole, to the last one; one event can be under way at each kill, and is told again.
void expectAllToldOverKills(const std::vector<Told>& told, std::uint64_t newest, std::size_t kills) {
  std::size_t repeats = 0;
  std::uint64_t last = told.front().seq;
  for (std::size_t i = 1; i < told.size(); ++i) {
    if (told[i].seq <= last) {  // the script of a killed node may write its line after the next one has
      ++repeats;
      continue;
    }
    ASSERT_EQ(told[i].seq, last + 1) << "at " << i;
    last = told[i].seq;
  }
  EXPECT_GE(last, newest);
  EXPECT_LE(repeats, kills);
}

TEST_F(HookedCluster, KillNineDuringDeliveryLosesNothingKeepsTheOrderAndRepeatsOnlyWhatWasUnderWay) {
  const int rounds =
      std::getenv("CLUSTERKIT_KILLS") != nullptr ? std::atoi(std::getenv("CLUSTERKIT_KILLS")) : 15;
  startThreeHooked();
  TestNode& victim = cluster_.follower();
  Hook& hook = *hooks_[victim.id() == "node-3" ? 2 : 1];
  {
    Writes writes(cluster_.leader().port(), 0);
    for (int round = 0; round < rounds; ++round) {
      writes.allow(100);
      const std::size_t goal = hook.told().size() + 5 + static_cast<std::size_t>(round * 7 % 11);
      ASSERT_TRUE(eventually([&] { return hook.told().size() >= goal; })) << "round " << round;
      victim.kill9();
      victim.start();
      ASSERT_TRUE(eventually([&] { return victim.ready(); })) << "round " << round;
    }
    std::cout << rounds << " kills under " << writes.perSecond() << " events a second\n";
  }
  const std::uint64_t last = newest(cluster_.leader());
  ASSERT_TRUE(getsDone(hook, [&] { return isDone(victim, "audit", last); }));
  expectAllToldOverKills(hook.told(), last, static_cast<std::size_t>(rounds));
}

std::size_t occurrences(const std::string& text, const std::string& what) {
  std::size_t count = 0;
  for (auto at = text.find(what); at != std::string::npos; at = text.find(what, at + 1)) ++count;
  return count;
}

TEST_F(HookedCluster, AHookOfANodeThatDiesInDeliveryAndCatchesUpByASnapshotMissesNothing) {
  startThreeHooked({{"consensus.snapshot_entries", "50"}, {"consensus.trailing_entries", "5"}});
  TestNode& victim = cluster_.follower();
  Hook& hook = *hooks_[victim.id() == "node-3" ? 2 : 1];
  const std::size_t kills = 3;
  for (std::size_t round = 0; round < kills; ++round) {
    ASSERT_TRUE(eventually([&] { return cluster_.allActive(3); }));
    TestNode& leader = cluster_.leader();
    const std::size_t goal = hook.told().size() + 20;
    {
      Writes writes(leader.port(), 300);
      ASSERT_TRUE(eventually([&] { return hook.told().size() >= goal; }));
      ASSERT_TRUE(eventually([&] { return occurrences(victim.log(), "snapshot_written") > 0; }));
      victim.kill9();
      writes.allow(300);
      const std::uint64_t away = newest(leader) + 150;
      ASSERT_TRUE(eventually([&] { return newest(leader) >= away; }));
    }
    cluster_.outgrowSnapshots();
    // Else the others' transports may still hold what it missed, and the leader its log since it began to
    // send.
    for (TestNode* other : cluster_.running()) {
      EXPECT_EQ(other->stop(), 0);
      other->start();
      ASSERT_TRUE(eventually([&] { return other->ready(); }));
    }
    const std::size_t before = occurrences(victim.log(), "snapshot_restored");
    victim.start();
    ASSERT_TRUE(
        eventually([&] { return victim.ready() && newest(victim) == newest(cluster_.leader()); }, 60s));
    EXPECT_TRUE(eventually([&] { return occurrences(victim.log(), "snapshot_restored") > before + 1; }))
        << "its own, and then the leader's";
  }
  const std::uint64_t last = newest(cluster_.leader());
  ASSERT_TRUE(getsDone(hook, [&] { return isDone(victim, "audit", last); }));
  expectAllToldOverKills(hook.told(), last, kills);
  EXPECT_TRUE(hook.told("gap").empty());
}

TEST_F(HookedCluster, ASinkOfTheLeaderIsServedOnceAndByTheNextLeaderWhereTheLastOneStopped) {
  const Hook once(cluster_.folder(), "once");
  startThreeHooked(once.settings("once") + Settings{{"sink.once.scope", "leader"}});
  const std::string first = cluster_.leader().id();
  ASSERT_TRUE(eventually([&] { return isDone(cluster_.leader(), "once"); }));
  {
    Writes writes(cluster_.byId(first == "node-1" ? "node-2" : "node-1").port(), 200);
    const std::size_t goal = once.told().size() + 20;
    ASSERT_TRUE(eventually([&] { return once.told().size() >= goal; }));
    cluster_.byId(first).kill9();
    writes.allow(200);
    ASSERT_TRUE(eventually([&] { return once.told().size() >= goal + 60; }));
  }
  TestNode* second = nullptr;
  ASSERT_TRUE(eventually(
      [&] {
        for (TestNode* node : cluster_.running())
          if (node->leader() != first && !node->leader().empty()) second = &cluster_.byId(node->leader());
        return second != nullptr && isDone(*second, "once");
      },
      60s));
  const auto told = once.told();
  std::set<std::uint64_t> seqs;
  for (const Told& event : told) seqs.insert(event.seq);
  EXPECT_EQ(seqs.size(), *seqs.rbegin() - *seqs.begin() + 1) << "no event is missing";
  EXPECT_LE(told.size() - seqs.size(), 3u) << "repeated is at most what was not yet replicated";
}

TEST_F(HookedCluster, AHookThatAlwaysFailsEndsInTheDeadLettersAndTheNextOneGoesOn) {
  const Hook bad(cluster_.folder(), "bad", "exit 1");
  TestNode& node = addHooked(bad.settings("bad") + Settings{{"sink.bad.events", "value_change"},
                                                            {"sink.bad.max_attempts", "2"},
                                                            {"sink.bad.backoff", "10ms"}});
  ASSERT_TRUE(eventually([&] { return node.put("k", "v").status == 200; }));
  ASSERT_TRUE(eventually([&] { return sink(node, "bad")->optValue<int>("dead_letters_total", 0) == 1; }));
  ASSERT_TRUE(eventually([&] { return isDone(node, "bad") && isDone(node); }));
  EXPECT_THAT(runToEnd({cliPath(), "--address", node.address(), "check"}).output,
              testing::HasSubstr("1 new dead letter"));
  const std::string letter = readFile(node.dataDir() / "dead-letters" / "bad.jsonl");
  EXPECT_THAT(letter, testing::HasSubstr("\"attempts\":2"));
  EXPECT_THAT(letter, testing::HasSubstr("\"key\":\"k\""));
}

TEST_F(HookedCluster, CheckNamesASinkThatRepeatsOneEventAlsoWhileOtherEventsPass) {
  const Hook bad(cluster_.folder(), "bad", "[ $CLUSTERKIT_EVENT_SUBJECT != poison ] || exit 75");
  TestNode& node = addHooked(bad.settings("bad") + Settings{{"sink.bad.events", "value_change"},
                                                            {"sink.bad.concurrency", "2"},
                                                            {"sink.bad.backoff", "10ms"}});
  ASSERT_TRUE(eventually([&] { return node.put("poison", "v").status == 200; }));
  ASSERT_TRUE(eventually([&] { return sink(node, "bad")->optValue<int>("retries_total", 0) >= 7; }));
  ASSERT_EQ(node.put("other", "v").status, 200);
  ASSERT_TRUE(eventually([&] { return sink(node, "bad")->optValue<int>("delivered_total", 0) == 1; }));
  const Finished check = runToEnd({cliPath(), "--address", node.address(), "check"});
  EXPECT_EQ(check.exitCode, 1);
  const std::string seq = std::to_string(sink(node, "bad")->getValue<int>("delivered") + 1);
  EXPECT_TRUE(logs(node, testing::HasSubstr("sink_retry sink=bad seq=" + seq + " ")));
  EXPECT_THAT(check.output,
              testing::ContainsRegex("sink bad of node-1 is at attempt [0-9]+ of event " + seq + " \\(.*75"));
}

TEST_F(HookedCluster, ASinkIsPausedResumedAndReplayedOverTheApi) {
  TestNode& node = addHooked();
  ASSERT_TRUE(eventually([&] { return isDone(node); }));
  const auto post = [&](const std::string& what) {
    return node.send({.method = "POST", .target = "/v1/sinks/audit/" + what}).status;
  };
  EXPECT_EQ(post("pause"), 200);
  ASSERT_EQ(node.put("while", "paused").status, 200);
  node.kill9();
  node.start();
  ASSERT_TRUE(eventually([&] { return sink(node)->optValue<std::string>("state", "") == "paused"; }));
  EXPECT_TRUE(hook(1).told("value_change").empty());
  EXPECT_EQ(post("resume"), 200);
  ASSERT_TRUE(eventually([&] { return hook(1).told("value_change").size() == 1; }));
  ASSERT_TRUE(eventually([&] { return isDone(node); }));
  const std::size_t before = hook(1).told().size();
  EXPECT_EQ(post("replay?since=3"), 200);
  ASSERT_TRUE(eventually([&] { return isDone(node); }));
  const auto told = hook(1).told();
  const auto again = std::find_if(told.begin() + static_cast<std::ptrdiff_t>(before), told.end(),
                                  [](const Told& event) { return event.seq == 4; });
  ASSERT_NE(again, told.end());
  expectNoGap({again, told.end()});
  EXPECT_EQ(post("replay?since=999999"), 400);
  EXPECT_EQ(post("replay"), 400);
  EXPECT_EQ(node.send({.method = "POST", .target = "/v1/sinks/nobody/pause"}).status, 404);
}

TEST_F(HookedCluster, ASinkThatWasAwayLongerThanTheHistoryIsToldOfTheGap) {
  TestNode& node = addHooked({{"events.retain", "100"}, {"node.sink_backlog", "0"}});
  ASSERT_TRUE(eventually([&] { return isDone(node); }));
  ASSERT_EQ(node.send({.method = "POST", .target = "/v1/sinks/audit/pause"}).status, 200);
  const std::uint64_t stopped = hook(1).told().back().seq;
  for (int i = 0; i < 150; ++i) ASSERT_EQ(node.put("k", std::to_string(i)).status, 200);
  // The first partition events are kept until the leader has noticed that no sink needs them.
  ASSERT_TRUE(eventually(
      [&] { return node.json("/v1/events")->optValue<std::uint64_t>("oldest_seq", 0) > stopped + 1; }));
  ASSERT_EQ(node.send({.method = "POST", .target = "/v1/sinks/audit/resume"}).status, 200);
  ASSERT_TRUE(eventually([&] { return isDone(node); }));
  const auto gaps = hook(1).told("gap");
  ASSERT_EQ(gaps.size(), 1u);
  EXPECT_EQ(gaps[0].json->getValue<std::uint64_t>("from_seq"), stopped + 1);
  const auto told = hook(1).told();
  EXPECT_EQ(told.back().seq, stopped + 150);
  EXPECT_TRUE(logs(node, testing::HasSubstr("sink_gap")));
  EXPECT_THAT(node.get("/metrics").body, testing::HasSubstr("clusterkit_sink_gaps_total{sink=\"audit\"} 1"));
  const std::uint64_t lost = gaps[0].json->getValue<std::uint64_t>("to_seq") - stopped;
  EXPECT_THAT(runToEnd({cliPath(), "--address", node.address(), "check"}).output,
              testing::HasSubstr("has lost up to " + std::to_string(lost) + " events in 1 gap"));
}

}  // namespace
}  // namespace clusterkit::test
