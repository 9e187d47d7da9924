// Disks that fail, lie, fill up, turn read-only or rot under real daemons: nothing acknowledged is lost,
// nothing wrong is served, and the node says what is wrong.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>

#include <fstream>
#include <random>

#include "e2e/support/faulty_disk.hpp"
#include "e2e/support/loop_disk.hpp"
#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

namespace fs = std::filesystem;
using testing::ContainsRegex;
using testing::HasSubstr;

std::string key(int i) { return "k-" + std::to_string(i); }

// Puts values `from` to `to` through this node; all must be acknowledged.
void putAll(const TestNode& node, int from, int to) {
  for (int i = from; i < to; ++i)
    ASSERT_TRUE(eventually([&] { return node.put(key(i), "v" + std::to_string(i)).status == 200; })) << i;
}

// As this node itself has them, so that nobody else can stand in for it.
bool hasAll(const TestNode& node, int count) {
  for (int i = 0; i < count; ++i) {
    const HttpAnswer answer = node.get("/v1/kv/" + key(i) + "?consistency=local");
    if (answer.status == 200 && answer.body != "v" + std::to_string(i)) {
      ADD_FAILURE() << node.id() << " says " << answer.body << " for " << key(i);
      return true;
    }
    if (answer.status != 200) return false;
  }
  return true;
}

// The last line of the node's log with this word.
std::string lineOf(const TestNode& node, const std::string& word) {
  const std::string log = node.log();
  const std::size_t found = log.rfind(word);
  if (found == std::string::npos) return "no line says " + word;
  const std::size_t begin = log.rfind('\n', found) + 1;  // npos + 1 is the first line
  return log.substr(begin, log.find('\n', found) - begin);
}

// What the node was doing, to which file, and what the system said. The log, nearly always; the mark beside
// it is synced a moment later, and may be what meets the fault.
auto saysWhatItsDiskRefused(const TestNode& node, const std::string& reason) {
  const std::string store = (node.dataDir() / "store").string();
  return ContainsRegex("cannot (run COMMIT on " + store + "/store.db|(write|sync) " + store +
                       "/(log/segment-[0-9]+|high-water[a-z.]*)): " + reason);
}

TEST(FailedSync, S055_TheLeaderWhoseSyncFailsOnceStopsAndBelievesNoLaterOne) {
  if (!FaultyDisk::works()) GTEST_SKIP() << "nothing can be preloaded beside a sanitizer";
  FaultyDisk disk;
  TestCluster cluster;
  TestNode& failing = cluster.add();
  failing.setEnvironment(disk.environment(failing.dataDir()));
  failing.start();
  cluster.addStarted();
  cluster.addStarted();
  ASSERT_TRUE(eventually([&] { return failing.ready() && cluster.allActive(3); }));
  putAll(failing, 0, 20);
  ASSERT_TRUE(eventually([&] {
    if (failing.leader() == failing.id()) return true;
    failing.send({.method = "POST", .target = "/v1/consensus/transfer?to=" + failing.id()});
    return false;
  }));
  disk.failNextSync();
  // What the failing node says after this may be anything but a yes that is not true.
  std::vector<int> acknowledged;
  std::optional<int> exit;
  for (int i = 20; i < 400 && !exit; ++i) {
    if (failing.put(key(i), "v" + std::to_string(i)).status == 200) acknowledged.push_back(i);
    exit = failing.process().waitExit(0ms);
  }
  if (!exit) exit = failing.process().waitExit(10s);  // it refuses faster than it stops
  ASSERT_EQ(exit, 4) << "the exit code of a failed store";
  EXPECT_THAT(lineOf(failing, "node_failed"), saysWhatItsDiskRefused(failing, "Input/output error"));
  EXPECT_THAT(disk.reported(), HasSubstr("failed "));
  EXPECT_THAT(disk.reported(),
              testing::Not(ContainsRegex("synced " + (failing.dataDir() / "store/(store.db|log)").string())))
      << "a sync after a failed one proves nothing";
  ASSERT_TRUE(eventually([&] { return cluster.node(2).value(key(0)) == "v0"; }));
  for (const int i : acknowledged) EXPECT_EQ(cluster.node(2).value(key(i)), "v" + std::to_string(i));

  disk.heal();
  failing.start();
  ASSERT_TRUE(eventually([&] { return failing.ready() && hasAll(failing, 20); }));
}

TEST(FailedSync, S047_ASoleVoterAcknowledgesNothingThatItsDiskDidNotSync) {
  if (!FaultyDisk::works()) GTEST_SKIP() << "nothing can be preloaded beside a sanitizer";
  FaultyDisk disk;
  TestCluster cluster;
  TestNode& node = cluster.add();
  node.setEnvironment(disk.environment(node.dataDir()));
  node.start();
  putAll(node, 0, 5);
  disk.failNextSync();
  EXPECT_NE(node.put("refused", "v").status, 200);
  EXPECT_EQ(node.process().waitExit(20s), 4);
  EXPECT_THAT(lineOf(node, "node_failed"), saysWhatItsDiskRefused(node, "Input/output error"));
  disk.heal();
  node.start();
  ASSERT_TRUE(eventually([&] { return node.ready() && hasAll(node, 5); }));
}

// What a disk that forgets its syncs leaves behind a power cut: database and log as they were, and the
// mark, which another sync kept.
TEST(ForgottenSyncs, S046_ANodeWhoseDiskForgotAcknowledgedEntriesDoesNotVoteAndIsMadeWhole) {
  if (!FaultyDisk::works()) GTEST_SKIP() << "nothing can be preloaded beside a sanitizer";
  FaultyDisk disk;
  TestCluster cluster;
  cluster.addStarted();
  cluster.addStarted();
  TestNode& forgetful = cluster.add();
  forgetful.setEnvironment(disk.environment(forgetful.dataDir()));
  forgetful.start();
  ASSERT_TRUE(eventually([&] { return cluster.allActive(3) && cluster.balanced(3); }));
  putAll(cluster.node(1), 0, 20);
  ASSERT_TRUE(eventually([&] { return hasAll(forgetful, 20); }));

  disk.forgetSyncs();
  forgetful.process().freeze();
  const fs::path store = forgetful.dataDir() / "store", kept = cluster.folder() / "kept";
  fs::copy(store, kept, fs::copy_options::recursive);
  forgetful.process().signal(SIGCONT);
  putAll(cluster.node(1), 20, 60);
  ASSERT_TRUE(eventually([&] { return hasAll(forgetful, 60); }));
  EXPECT_THAT(disk.reported(), HasSubstr("forgotten"));
  for (TestNode* node : cluster.running()) node->kill9();
  for (const char* part : {"store.db", "store.db-wal", "log"})
    fs::copy(kept / part, store / part, fs::copy_options::overwrite_existing | fs::copy_options::recursive);

  // With one that has everything it would be a majority.
  disk.heal();
  forgetful.start();
  cluster.node(1).start();
  ASSERT_TRUE(eventually([&] { return forgetful.log().find("log_lost_tail") != std::string::npos; }));
  TestNode& candidate = cluster.node(1);
  const auto role = [&] { return candidate.json("/v1/status")->optValue<std::string>("role", ""); };
  const auto term = [&] { return candidate.json("/v1/status")->optValue<std::uint64_t>("term", 0); };
  ASSERT_TRUE(eventually([&] { return term() > 0; })) << "it does not respond";
  const std::uint64_t before = term();
  // A pre-vote leaves the term as it is, so whoever asks for one in vain stays a candidate of the old term.
  ASSERT_TRUE(eventually([&] { return role() == "candidate" || role() == "leader"; }))
      << "it asks for no votes";
  EXPECT_FALSE(eventually([&] { return !candidate.leader().empty() || role() == "leader"; }, 1500ms))
      << "the forgetful one has voted";
  EXPECT_EQ(term(), before) << "a pre-vote was granted to it";
  cluster.node(2).start();
  ASSERT_TRUE(eventually([&] { return forgetful.log().find("log_made_whole") != std::string::npos; }));
  EXPECT_TRUE(eventually([&] { return hasAll(forgetful, 60); }));
  EXPECT_EQ(cluster.node(1).value(key(59)), "v59");
}

// Linux refuses to remount what has files open for writing; what ext4 does by itself after an error of the
// device it does not.
TEST(ReadOnlyDisk, ARemountIsRefusedAndAFileSystemThatGivesUpStopsTheNodeWithItsReason) {
  TestCluster cluster;
  cluster.addStarted();
  cluster.addStarted();
  TestNode& node = cluster.add();
  LoopDisk disk(cluster.folder() / "disk.ext4", node.dataDir());
  if (!disk.mounted()) GTEST_SKIP() << "mounting an ext4 file system is not possible here";
  node.start();
  ASSERT_TRUE(eventually([&] { return cluster.allActive(3); }));
  putAll(cluster.node(1), 0, 20);
  ASSERT_TRUE(eventually([&] { return hasAll(node, 20); }));
  EXPECT_NE(disk.remountReadOnly(), 0) << "busy";
  putAll(cluster.node(1), 20, 30);
  ASSERT_TRUE(eventually([&] { return hasAll(node, 30); })) << "and the node has not noticed";

  ASSERT_TRUE(disk.abort());
  putAll(cluster.node(1), 30, 40);
  ASSERT_EQ(node.process().waitExit(10s), 4) << node.log();
  EXPECT_THAT(lineOf(node, "node_failed"), saysWhatItsDiskRefused(node, "Read-only file system"));
  EXPECT_THAT(lineOf(node, "node_failed"), HasSubstr("check the disk, then restart the node"));
  node.start();
  EXPECT_EQ(node.process().waitExit(10s), 3) << "it does not even come to its store";
  EXPECT_THAT(lineOf(node, "clusterkitd: "), HasSubstr("Read-only file system"));

  ASSERT_TRUE(disk.mountAgain());
  node.start();
  EXPECT_TRUE(eventually([&] { return node.ready() && hasAll(node, 40); }));
  EXPECT_THAT(node.log(), testing::Not(HasSubstr("log_lost_tail")));
  node.kill9();
}

// The same for every file call, wherever nothing can be mounted.
TEST(ReadOnlyDisk, ANodeWhoseDiskTurnsReadOnlyStopsWithItsReasonAndComesBackWhenItIsWritable) {
  if (!FaultyDisk::works()) GTEST_SKIP() << "nothing can be preloaded beside a sanitizer";
  FaultyDisk disk;
  TestCluster cluster;
  cluster.addStarted();
  cluster.addStarted();
  TestNode& node = cluster.add();
  node.setEnvironment(disk.environment(node.dataDir()));
  node.start();
  ASSERT_TRUE(eventually([&] { return cluster.allActive(3); }));
  putAll(cluster.node(1), 0, 20);
  ASSERT_TRUE(eventually([&] { return hasAll(node, 20); }));
  disk.becomeReadOnly();
  putAll(cluster.node(1), 20, 40);
  ASSERT_EQ(node.process().waitExit(10s), 4) << node.log();
  EXPECT_THAT(lineOf(node, "node_failed"), saysWhatItsDiskRefused(node, "Read-only file system"));
  EXPECT_THAT(lineOf(node, "node_failed"), HasSubstr("check the disk, then restart the node"));

  node.start();  // still read-only
  ASSERT_EQ(node.process().waitExit(10s), 4);
  EXPECT_THAT(lineOf(node, "clusterkitd: "),
              HasSubstr("store/lock: Read-only file system; check the disk, then restart the node"));
  disk.heal();
  node.start();
  EXPECT_TRUE(eventually([&] { return node.ready() && hasAll(node, 40); }));
  EXPECT_THAT(node.log(), testing::Not(HasSubstr("log_lost_tail")));
}

// A mount of its own that disappears with the process.
bool mountSmallDisk(const fs::path& where) {
  fs::create_directories(where);
  return enterOwnMounts() && ::mount("tmpfs", where.c_str(), "tmpfs", 0, "size=24m") == 0;
}

TEST(FullDisk, S117_ANodeOnAFullDiskRefusesWritesAndGoesOnWhenThereIsRoom) {
  TestCluster cluster;
  TestNode& node = cluster.add();
  if (!mountSmallDisk(node.dataDir() / "store")) GTEST_SKIP() << "mounting a tmpfs is not allowed here";
  node.start();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  std::ofstream(node.dataDir() / "store/ballast") << std::string(18 << 20, 'b');
  const std::string large(200'000, 'v');
  std::vector<std::string> written;
  HttpAnswer answer;
  for (int i = 0; i < 300 && answer.status != 503; ++i) {
    answer = http(node.port(), {.method = "PUT", .target = "/v1/kv/" + key(i), .body = large}, 500ms);
    if (answer.status == 200) written.push_back(key(i));
  }
  ASSERT_EQ(answer.status, 503) << answer.body;
  EXPECT_THAT(answer.body, HasSubstr(R"("code":"no_space")"));
  EXPECT_THAT(answer.body, HasSubstr(R"("outcome":"not_applied")"));
  const auto saysFull = [&] {
    return http(node.port(), {.target = "/health/detailed"}).body.find("disk of this node is full") !=
           std::string::npos;
  };
  EXPECT_TRUE(eventually(saysFull, 5s));
  EXPECT_THAT(http(node.port(), {.target = "/metrics"}).body, HasSubstr("clusterkit_store_full 1"));
  fs::remove(node.dataDir() / "store/ballast");
  EXPECT_TRUE(eventually([&] { return node.put("after", "v").status == 200; })) << "without a restart";
  EXPECT_TRUE(eventually([&] { return !saysFull(); }, 5s));
  for (const std::string& name : written) EXPECT_EQ(node.value(name), large) << name;
  node.kill9();
  node.start();
  ASSERT_TRUE(eventually([&] { return node.value("after") == "v"; }));
  for (const std::string& name : written) EXPECT_EQ(node.value(name), large) << name;
  node.kill9();
  ::umount2((node.dataDir() / "store").c_str(), MNT_DETACH);
}

// The leader has room; it cannot know why nothing is committed any more, but it can say so.
TEST(FullDisk, OfAMajorityIsSeenInTheHealthOfTheLeader) {
  TestCluster cluster;
  for (int i = 0; i < 3; ++i) cluster.add();
  for (const std::size_t number : {2u, 3u})
    if (!mountSmallDisk(cluster.node(number).dataDir() / "store"))
      GTEST_SKIP() << "mounting a tmpfs is not allowed here";
  for (const std::size_t number : {1u, 2u, 3u}) cluster.node(number).start();
  ASSERT_TRUE(eventually([&] { return cluster.allVote(3); }));
  TestNode& leader = cluster.node(1);
  ASSERT_TRUE(eventually([&] { return leader.leader() == "node-1"; }));
  for (const std::size_t number : {2u, 3u})
    std::ofstream(cluster.node(number).dataDir() / "store/ballast") << std::string(18 << 20, 'b');
  const auto writesWait = [&] {
    const HttpRequest write{.method = "PUT", .target = "/v1/kv/large", .body = std::string(200'000, 'v')};
    if (http(leader.port(), write, 200ms).status == 200) return false;
    return leader.get("/health/detailed").body.find("writes wait") != std::string::npos;
  };
  EXPECT_TRUE(eventually(writesWait, 30s));
  for (const std::size_t number : {2u, 3u}) fs::remove(cluster.node(number).dataDir() / "store/ballast");
  EXPECT_TRUE(eventually([&] { return leader.put("after", "v").status == 200; }));
  EXPECT_TRUE(eventually([&] { return !writesWait(); }));
}

// One of those in use: the log's files end in zeros for later.
void flipByte(const fs::path& file, std::mt19937& random) {
  std::fstream io(file, std::ios::in | std::ios::out | std::ios::binary);
  const std::string all{std::istreambuf_iterator<char>(io), {}};
  const std::size_t used = all.find_last_not_of('\0') + 1;
  // A snapshot's database has unused space, and ends with the bytes of a chunk.
  const bool isDatabase = file.parent_path().filename() == "snapshots" && file.extension() == ".db";
  const std::size_t at = isDatabase ? used - 1 - random() % 100 : random() % used;
  io.clear();
  char byte = 0;
  io.seekg(static_cast<std::streamoff>(at)).get(byte);
  io.seekp(static_cast<std::streamoff>(at)).put(static_cast<char>(byte ^ (1 << random() % 8)));
}

fs::path newestSnapshot(const TestNode& node) {
  fs::path newest;
  for (const auto& file : fs::directory_iterator(node.dataDir() / "store" / "snapshots"))
    if ((file.path().extension() == ".snap" || file.path().extension() == ".db") && file.path() > newest)
      newest = file.path();
  return newest;
}

// All that a node says about the cluster by itself, and the hash of its whole state. Nothing while it does
// not answer one of the questions.
std::optional<std::string> allThatIsServed(const TestNode& node) {
  std::string all;
  for (const char* target :
       {"/nodes", "/partitions", "/v1/kv?limit=1000&consistency=local", "/v1/events?since=0&limit=1000"}) {
    const HttpAnswer answer = node.get(target);
    if (answer.status != 200) return std::nullopt;
    all += answer.body + "\n";
  }
  return all + node.json("/v1/status")->optValue<std::string>("state_hash", "no hash");
}

class RottenByte : public testing::Test {
 protected:
  void SetUp() override {
    cluster.startThree();
    victim = &cluster.follower();
    putAll(cluster.leader(), 0, count);
    ASSERT_TRUE(eventually([&] { return hasAll(*victim, count) && !newestSnapshot(*victim).empty(); }));
  }
  fs::path store() const { return victim->dataDir() / "store"; }
  fs::path file(const std::string& name) const {
    return name == "snapshot" ? newestSnapshot(*victim) : store() / name;
  }
  // It either says so at its start and goes no further, and then gets back what it had, or serves.
  void startDamaged() {
    victim->start();
    ASSERT_TRUE(eventually([&] { return victim->ready() || !victim->running(); }));
    if (victim->running()) return;
    EXPECT_EQ(victim->process().waitExit(1s), 4);
    EXPECT_THAT(victim->log(), HasSubstr("ove it aside and join as a new member"));
    fs::remove_all(store());
    fs::rename(cluster.folder() / "kept", store());
    victim->start();
  }
  void expectHealed() {
    putAll(cluster.leader(), count, count + 3);
    count += 3;
    ASSERT_TRUE(eventually([&] { return victim->ready() && hasAll(*victim, count); }));
    std::optional<std::string> here, there;
    EXPECT_TRUE(eventually([&] {
      here = allThatIsServed(*victim);
      there = allThatIsServed(cluster.leader());
      return here && here == there;
    })) << here.value_or("nothing")
        << "\ninstead of\n"
        << there.value_or("nothing");
  }

  TestCluster cluster{Settings{{"consensus.snapshot_entries", "50"}, {"consensus.trailing_entries", "5"}}};
  TestNode* victim = nullptr;
  int count = 70;
};

// A bit in each file of a stopped follower in turn, and three times each. One in a file's unused room changes
// nothing; one in a snapshot's bytes must be noticed.
TEST_F(RottenByte, S067_AFlippedBitInAnyFileIsNeverServedAndIsHealedFromThePeers) {
  std::mt19937 random(7);
  for (int round = 0; round < 3; ++round) {
    for (const std::string name : {"store.db", "store.db-wal", "log/segment-1", "high-water", "snapshot"}) {
      SCOPED_TRACE(name + ", round " + std::to_string(round));
      victim->kill9();
      const fs::path damaged = file(name), kept = cluster.folder() / "kept";
      ASSERT_GT(fs::file_size(damaged), 0u);
      fs::remove_all(kept);
      fs::copy(store(), kept, fs::copy_options::recursive);
      const fs::path setAside = damaged.string() + ".damaged";
      fs::remove(setAside);  // of the round before
      flipByte(damaged, random);
      startDamaged();
      if (name == "snapshot") {
        EXPECT_TRUE(fs::exists(setAside)) << "nobody has noticed";
      }
      expectHealed();
      if (HasFailure()) return;
    }
  }
}

TEST(FullDisk, BlamesNoPluginWhenTheNodeIsRemoved) {
  TestCluster cluster;
  TestNode& leader = cluster.addStarted();
  cluster.addStarted();
  TestNode& full = cluster.add();
  if (!mountSmallDisk(full.dataDir() / "store")) GTEST_SKIP() << "mounting a tmpfs is not allowed here";
  full.start();
  ASSERT_TRUE(eventually([&] { return cluster.allActive(3); }));
  std::ofstream(full.dataDir() / "store/ballast") << std::string(24 << 20, 'b');
  ASSERT_TRUE(eventually([&] {
    return leader.put("large", std::string(500'000, 'v')).status == 200 &&
           full.log().find("store_disk_full") != std::string::npos;
  }));
  ASSERT_TRUE(eventually([&] {
    return leader.send({.method = "DELETE", .target = "/v1/nodes/" + full.id()}).status / 100 == 2;
  }));
  EXPECT_EQ(full.process().waitExit(30s), 0);
  EXPECT_THAT(full.log(), HasSubstr("store_stopped_full"));
  EXPECT_THAT(full.log(), testing::Not(testing::ContainsRegex(" plugin_|exit_code")));
  ::umount2((full.dataDir() / "store").c_str(), MNT_DETACH);
}

}  // namespace
}  // namespace clusterkit::test
