// kill -9 and restart, again and again, while clients write: nothing acknowledged is lost.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <mutex>
#include <thread>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

// Writes rising keys through all nodes in turn and remembers what was acknowledged.
class Writer {
 public:
  explicit Writer(TestCluster& cluster) {
    for (std::size_t i = 1; i <= cluster.size(); ++i) ports_.push_back(cluster.node(i).port());
    thread_ = std::thread([this] { run(); });
  }
  ~Writer() { finish(); }

  std::size_t acknowledged() const {
    const std::lock_guard lock(mutex_);
    return acknowledged_.size();
  }
  std::vector<int> finish() {
    stop_ = true;
    if (thread_.joinable()) thread_.join();
    const std::lock_guard lock(mutex_);
    return acknowledged_;
  }

 private:
  void run() {
    for (int i = 0; !stop_ && i < 200000; ++i) {
      const HttpAnswer answer = http(
          ports_[static_cast<std::size_t>(i) % ports_.size()],
          {.method = "PUT", .target = "/v1/kv/w/" + std::to_string(i), .body = "v" + std::to_string(i)}, 3s);
      if (answer.status != 200) continue;
      const std::lock_guard lock(mutex_);
      acknowledged_.push_back(i);
    }
  }

  std::vector<std::uint16_t> ports_;
  std::atomic<bool> stop_{false};
  mutable std::mutex mutex_;
  std::vector<int> acknowledged_;
  std::thread thread_;
};

void expectAllThere(TestCluster& cluster, const std::vector<int>& acknowledged) {
  TestNode& asked = *cluster.running().front();
  std::size_t lost = 0;
  for (const int i : acknowledged)
    if (asked.value("w/" + std::to_string(i)) != "v" + std::to_string(i)) {
      ++lost;
      ADD_FAILURE() << "acknowledged write " << i << " is lost";
      if (lost > 5) break;
    }
}

TEST(Restart, TwentyRoundsOfKillNineLoseNoAcknowledgedWrite) {
  TestCluster cluster(Settings{{"rebalance.grace", "10m"}});
  cluster.startThree();
  const auto before = cluster.node(1).owners();
  Writer writer(cluster);
  for (std::size_t round = 0; round < 20; ++round) {
    TestNode& victim = cluster.node(round % 3 + 1);
    const std::size_t goal = writer.acknowledged() + 5;
    ASSERT_TRUE(eventually([&] { return writer.acknowledged() >= goal; })) << "round " << round;
    victim.kill9();
    victim.start();
    ASSERT_TRUE(eventually([&] { return victim.ready(); }))
        << "round " << round << " " << victim.id() << " " << victim.get("/ready").body;
  }
  const std::vector<int> acknowledged = writer.finish();
  EXPECT_GT(acknowledged.size(), 100u);
  expectAllThere(cluster, acknowledged);
  // Every restart was within the grace time: the same nodes hold the same copies.
  for (const auto& [partition, owners] : cluster.node(1).owners())
    EXPECT_THAT(owners, testing::UnorderedElementsAreArray(before.at(partition))) << partition;
}

std::uint64_t indexOf(TestNode& node, const std::string& name) {
  return node.json("/v1/status")->optValue<std::uint64_t>(name, 0);
}

// Of the snapshot that a node took over last; 0 = none in its log.
std::uint64_t lastRestored(const TestNode& node) {
  const std::string log = node.log(), sign = "snapshot_restored index=";
  const auto at = log.rfind(sign);
  return at == std::string::npos ? 0 : std::stoull(log.substr(at + sign.size()));
}

// The others are restarted while it is away: else their transports may still hold what it missed, and a
// leader keeps its log from the snapshot on that it is sending. The key that was deleted meanwhile stands in
// no entry that the follower still gets: only the snapshot can take it away.
TEST(Restart, S059_AFollowerThatWasAwayPastSnapshotsCatchesUpByOneAndLosesWhatItDoesNotHold) {
  TestCluster cluster(Settings{{"consensus.snapshot_entries", "50"}, {"consensus.trailing_entries", "5"}});
  cluster.startThree();
  TestNode& follower = cluster.follower();
  ASSERT_EQ(cluster.leader().put("gone", "here").status, 200);
  const auto localRead = [&](const std::string& key) {
    return follower.get("/v1/kv/" + key + "?consistency=local");
  };
  ASSERT_TRUE(eventually([&] { return localRead("gone").body == "here"; }));
  const std::uint64_t put = indexOf(follower, "last_index");
  ASSERT_TRUE(eventually([&] {
    return cluster.leader().put("filler", "x").status == 200 && indexOf(follower, "snapshot_index") > put;
  }));
  follower.kill9();
  const auto others = cluster.running();
  ASSERT_TRUE(eventually([&] {
    const int status = cluster.leader().send({.method = "DELETE", .target = "/v1/kv/gone"}).status;
    return status == 200 || status == 404;  // the second, when an answer was lost
  }));
  const std::uint64_t deleted = indexOf(cluster.leader(), "last_index"), trailing = 5;
  ASSERT_GT(deleted, put);
  int written = 0;
  const auto writeUntilTheLogBeginsLater = [&] {
    return eventually(
        [&] {
          if (cluster.leader().put("s/" + std::to_string(written), "x").status == 200) ++written;
          return indexOf(*others[0], "first_index") > deleted + trailing &&
                 indexOf(*others[1], "first_index") > deleted + trailing;
        },
        60s);
  };
  ASSERT_TRUE(writeUntilTheLogBeginsLater());
  for (TestNode* node : others) node->kill9();
  for (TestNode* node : others) node->start();
  ASSERT_TRUE(writeUntilTheLogBeginsLater());
  cluster.outgrowSnapshots();
  follower.start();
  const std::string last = "s/" + std::to_string(written - 1);
  EXPECT_TRUE(eventually([&] { return localRead(last).body == "x"; }));
  EXPECT_EQ(localRead("s/0").body, "x");
  EXPECT_GT(lastRestored(follower), deleted) << "it was not by a snapshot of the leader's";
  const HttpAnswer gone = localRead("gone");
  EXPECT_EQ(gone.status, 404) << gone.body;
}

// In place of the node that is away; with its vote too, the loss of one more would leave no majority.
bool mayLead(TestCluster& cluster, const TestNode& fresh) {
  const auto status = cluster.leader().json("/v1/status");
  if (status->has("engine")) return cluster.leader().status(fresh.id()) == "active";
  const auto voters = status->getArray("voters");
  return voters && voters->size() == 3 &&
         std::find(voters->begin(), voters->end(), fresh.id()) != voters->end();
}

// And restarts the others, whose transports may still hold what somebody has missed.
void bringIntoOffice(TestCluster& cluster, TestNode& fresh) {
  ASSERT_TRUE(eventually([&] { return mayLead(cluster, fresh); }));
  const std::string handOver = "/v1/consensus/transfer?to=" + fresh.id();
  ASSERT_TRUE(eventually(
      [&] { return cluster.leader().send({.method = "POST", .target = handOver}).status == 200; }));
  ASSERT_TRUE(eventually([&] { return cluster.leader().id() == fresh.id(); }));
  for (TestNode* other : cluster.running()) {
    if (other == &fresh) continue;
    other->kill9();
    other->start();
    ASSERT_TRUE(eventually([&] { return other->leader() == fresh.id() && other->ready(); }));
  }
}

// The first node's public key is the one that everybody lets in before it is a member.
Settings keysOf(int node) {
  static constexpr const char* founder = "h06.hd6{[Iix{jDCb&uW[1(c1L[fVOMnb>{{gejR";
  static constexpr std::array secrets = {
      "p{[h}ev@zy7sF6PaUyxrz<%IS2=nl$(gygT?GF%u", "uhsE+=rnA5a7Z)={wxQ[n*QTIB^%.oyymW&uLC5Z",
      "B{]y]*-tz8*>o4z?-/cy4+]#dG0=k73)HVN!n6[F", "fe/*3^&{D)31u-gF2!HSZSpC@ZcOfh[qAX2Z^U%."};
  return {{"transport.secret_key", secrets.at(static_cast<std::size_t>(node))},
          {"transport.authorized_keys", founder}};
}

// Who leads goes on to lead, also on a machine that stands still for a moment.
const Settings kLongOffice{{"consensus.election_timeout", "3s"}};

// What it would hear comes from a member that its configuration does not know, so its transport drops it.
TEST(Restart, ANodeThatWasAwayWhenItsLeaderJoinedFindsThatLeader) {
  TestCluster cluster(kLongOffice);
  cluster.startThree();
  TestNode& away = cluster.follower();
  away.kill9();
  TestNode& fresh = cluster.addStarted();
  bringIntoOffice(cluster, fresh);
  away.start();
  EXPECT_TRUE(eventually([&] { return away.leader() == fresh.id() && away.ready(); })) << away.log();
}

// With keys it does not even let the leader's connection in until it is told that leader's key.
TEST(Restart, ANodeThatWasAwayWhenItsLeaderJoinedFindsThatLeaderAlsoWithKeys) {
  TestCluster cluster(kLongOffice);
  for (int i = 0; i < 3; ++i) cluster.addStarted(keysOf(i));
  ASSERT_TRUE(
      eventually([&] { return cluster.node(1).ready() && cluster.allActive(3) && cluster.balanced(3); }));
  TestNode& away = cluster.follower();
  away.kill9();
  TestNode& fresh = cluster.addStarted(keysOf(3));
  bringIntoOffice(cluster, fresh);
  away.start();
  EXPECT_TRUE(eventually([&] { return away.leader() == fresh.id() && away.ready(); })) << away.log();
}

TEST(Restart, S104_ARepeatedRequestIsKnownAfterSnapshotsAndARestartOfAll) {
  TestCluster cluster(Settings{{"consensus.snapshot_entries", "50"}, {"consensus.trailing_entries", "5"}});
  cluster.startThree();
  const HttpRequest request{
      .method = "PUT", .target = "/v1/kv/once", .body = "first", .headers = {{"Idempotency-Key", "req-1"}}};
  const HttpAnswer first = cluster.node(2).send(request);
  ASSERT_EQ(first.status, 200) << first.body;
  const std::uint64_t written = indexOf(cluster.node(2), "last_index");
  int others = 0;
  const auto cutEverywhere = [&] {
    if (cluster.node(1).put("once", "later").status == 200) ++others;
    return indexOf(cluster.node(1), "first_index") > written &&
           indexOf(cluster.node(2), "first_index") > written &&
           indexOf(cluster.node(3), "first_index") > written;
  };
  ASSERT_TRUE(eventually(cutEverywhere, 30s)) << "the log still holds the request";
  for (std::size_t i = 1; i <= 3; ++i) cluster.node(i).kill9();
  for (std::size_t i = 1; i <= 3; ++i) cluster.node(i).start();
  for (std::size_t i = 1; i <= 3; ++i) {
    ASSERT_TRUE(eventually([&] { return cluster.node(i).value("once") == "later"; }));
    const HttpAnswer again = cluster.node(i).send(request);
    EXPECT_EQ(again.status, 200) << again.body;
    EXPECT_EQ(again.body, first.body);
  }
  EXPECT_EQ(cluster.node(1).value("once"), "later") << "it was applied again";
}

// Somebody puts an older copy of a data folder back. What the log still holds of that node's writes must not be
// taken for the ones that its clients wait for now.
TEST(Restart, AnOlderCopyOfAFolderAcknowledgesNothingThatHasNotHappened) {
  TestCluster cluster;
  cluster.startThree();
  TestNode& node = cluster.follower();
  const std::filesystem::path copy = cluster.folder() / "copy";
  ASSERT_EQ(node.stop(), 0);
  std::filesystem::copy(node.dataDir(), copy, std::filesystem::copy_options::recursive);
  node.start();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  for (int i = 0; i < 600; ++i)
    ASSERT_EQ(cluster.leader().put("large" + std::to_string(i % 50), std::string(20'000, 'x')).status, 200);
  for (int i = 0; i < 200; ++i) ASSERT_EQ(node.put("early" + std::to_string(i), "x").status, 200);
  ASSERT_EQ(node.stop(), 0);
  std::filesystem::remove_all(node.dataDir());
  std::filesystem::rename(copy, node.dataDir());
  node.start();

  std::vector<std::thread> clients;
  for (int i = 0; i < 40; ++i)
    clients.emplace_back([&, key = "new" + std::to_string(i)] {
      HttpAnswer answer;
      ASSERT_TRUE(eventually([&] { return (answer = node.put(key, "new")).status == 200; }));
      EXPECT_EQ(cluster.leader().value(key), "new") << "was answered " << answer.body;
    });
  for (std::thread& client : clients) client.join();
}

TEST(Restart, S053_ASingleNodeKeepsItsValuesOverKillNine) {
  TestCluster cluster;
  TestNode& node = cluster.addStarted();
  ASSERT_TRUE(eventually([&] { return node.put("k", "v").status == 200; }));
  for (int round = 0; round < 3; ++round) {
    node.kill9();
    node.start();
    const auto isBack = [&] {
      const HttpAnswer answer = node.get("/v1/kv/k");
      EXPECT_NE(answer.status, 404) << "it serves before it has applied what it had committed";
      return answer.status == 200 && answer.body == "v";
    };
    ASSERT_TRUE(eventually(isBack));
  }
}

TEST(Restart, S049_AllNodesKilledAtOnceComeBackWithEverything) {
  TestCluster cluster;
  cluster.startThree();
  std::vector<int> acknowledged;
  {
    Writer writer(cluster);
    ASSERT_TRUE(eventually([&] { return writer.acknowledged() >= 50; }));
    for (std::size_t i = 1; i <= 3; ++i) cluster.node(i).kill9();
    acknowledged = writer.finish();
  }
  for (std::size_t i = 1; i <= 3; ++i) cluster.node(i).start();
  ASSERT_TRUE(eventually([&] { return cluster.node(1).ready(); }));
  expectAllThere(cluster, acknowledged);
}

// Only a leader can change where the others look for a node, and without its vote there is none.
TEST(Restart, S086_NodesThatComeBackAtOtherAddressesElectALeaderThatNeedsTheirVotes) {
  TestCluster cluster;
  cluster.startThree();
  cluster.node(2).kill9();
  const auto moveAndStart = [&](std::size_t number) {
    cluster.node(number).set("transport.listen", "127.0.0.1:" + std::to_string(freePort()));
    cluster.node(number).start();
  };
  EXPECT_EQ(cluster.node(3).stop(), 0);
  moveAndStart(3);
  ASSERT_TRUE(eventually([&] { return cluster.node(1).put("two", "of three").status == 200; }));

  EXPECT_EQ(cluster.node(1).stop(), 0);
  EXPECT_EQ(cluster.node(3).stop(), 0);
  for (const std::size_t number : {1u, 2u, 3u}) moveAndStart(number);
  ASSERT_TRUE(eventually([&] { return cluster.node(1).put("all", "moved").status == 200; }));
  EXPECT_TRUE(eventually([&] { return cluster.allActive(3); }));
}

// The others had been told to look for it where nobody can reach it.
TEST(Restart, S086_ANodeThatComesBackToItsOldAddressIsHeardWithoutALeader) {
  TestCluster cluster;
  cluster.startThree();
  cluster.node(2).kill9();
  EXPECT_EQ(cluster.node(3).stop(), 0);
  const std::string home = cluster.node(3).transportAddress();
  cluster.node(3).set("transport.listen", "127.0.0.1:" + std::to_string(freePort()));
  cluster.node(3).set("transport.advertise", "127.0.0.1:" + std::to_string(freePort()));
  const auto refusals = [&] {
    const std::string metrics = cluster.node(1).get("/metrics").body;
    const auto line = metrics.find("clusterkit_http_requests_total{class=\"5xx\"}");
    return line == std::string::npos ? "" : metrics.substr(line, metrics.find('\n', line) - line);
  };
  const std::string before = refusals();
  ASSERT_NE(before, "");
  cluster.node(3).start();
  ASSERT_TRUE(eventually([&] { return refusals() != before; })) << "it has told node-1 where it is";
  EXPECT_EQ(cluster.node(3).stop(), 0);
  cluster.node(3).set("transport.listen", home);
  cluster.node(3).set("transport.advertise", home);
  cluster.node(3).start();
  EXPECT_TRUE(eventually([&] { return cluster.node(1).put("two", "of three").status == 200; }));
}

TEST(Restart, ADrainOutlivesAStopThatWasToLeaveAndTookTooLong) {
  TestCluster cluster(Settings{{"node.leave_on_stop", "true"},
                               {"node.leave_timeout", "1s"},
                               {"rebalance.handoff", "acknowledged"},
                               {"rebalance.handoff_timeout", "4s"},
                               {"cluster.replication_factor", "2"},
                               {"cluster.partition_count", "8"}});
  for (int i = 0; i < 3; ++i) cluster.addStarted();
  ASSERT_TRUE(
      eventually([&] { return cluster.allActive(3) && cluster.balanced(3, 2); }, std::chrono::seconds(30)));
  TestNode& node = cluster.follower();
  ASSERT_EQ(cluster.node(1).send({.method = "POST", .target = "/v1/nodes/" + node.id() + "/drain"}).status,
            200);
  EXPECT_EQ(node.stop(), 0);
  node.start();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  EXPECT_NE(cluster.node(1).status(node.id()), "active");
}

}  // namespace
}  // namespace clusterkit::test
