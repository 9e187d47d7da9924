// `clusterkit snapshot`: a copy of all data from the running cluster, and a new cluster that begins with it.
#include <Poco/JSON/Parser.h>
#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <fstream>
#include <set>

#include "e2e/support/test_cluster.hpp"
#include "os/owned_descriptor.hpp"

namespace clusterkit::test {
namespace {

namespace fs = std::filesystem;
using Poco::JSON::Object;
using testing::HasSubstr;

void write(const fs::path& file, const std::string& bytes) {
  std::ofstream(file, std::ios::binary | std::ios::trunc) << bytes;
}

class SnapshotFile : public testing::Test {
 protected:
  static Finished run(std::vector<std::string> words) {
    words.insert(words.begin(), {cliPath(), "--json"});
    return runToEnd(words, 30s);
  }
  Finished save(const TestNode& node, std::vector<std::string> more = {}) const {
    more.insert(more.begin(), {"--address", node.address(), "snapshot", "save", file_.string()});
    return run(more);
  }
  Finished restoreTo(const TestNode& node) const {
    return run({"snapshot", "restore", file_.string(), node.dataDir().string(), node.id(), "sqlite",
                consensusUnderTest()});
  }
  static Object::Ptr factsIn(const Finished& done) {
    if (done.exitCode != 0) throw std::runtime_error(done.output);
    return Poco::JSON::Parser().parse(done.output).extract<Object::Ptr>();
  }
  static std::string key(int i) { return "k-" + std::to_string(i); }

  TestCluster cluster_;
  fs::path file_ = cluster_.folder() / "copy.snapshot";
};

// Everybody's disk is lost; a copy from before is there.
TEST_F(SnapshotFile, OfAClusterThatIsGoneBeginsANewOneWithAllThatWasAcknowledgedBeforeIt) {
  cluster_.startThree();
  for (int i = 0; i < 200; ++i) ASSERT_EQ(cluster_.node(1 + i % 3).put(key(i), "v").status, 200);
  const auto saved = factsIn(save(cluster_.follower()));
  EXPECT_EQ(saved->getValue<int>("values"), 200);
  EXPECT_EQ(saved->getValue<std::string>("nodes"), "node-1, node-2, node-3");
  const HttpAnswer later = cluster_.node(1).put(key(0), "after the copy");
  const std::string lostVersion = later.headers.at("x-clusterkit-version");
  const auto lastEvent = cluster_.node(1).json("/v1/events")->getValue<std::uint64_t>("last_seq");
  for (std::size_t i = 1; i <= 3; ++i) {
    cluster_.node(i).kill9();
    cluster_.node(i).loseData();
  }

  TestNode& first = cluster_.node(2);
  const auto restored = factsIn(restoreTo(first));
  EXPECT_EQ(restored->getValue<int>("generation"), 2);
  first.unset("cluster.seeds");
  first.start();
  ASSERT_TRUE(eventually([&] { return first.ready(); })) << first.log();
  for (int i = 0; i < 200; ++i) ASSERT_EQ(first.value(key(i)), "v") << key(i);
  // What the lost cluster told its clients after the copy means nothing here, and is taken for nothing else.
  EXPECT_EQ(first.send({"PUT", "/v1/kv/" + key(0) + "?cas=" + lostVersion, "x"}).status, 409);
  EXPECT_EQ(first.put(key(0), "new").status, 200);
  EXPECT_EQ(first.get("/v1/events?since=" + std::to_string(lastEvent)).status, 410) << "told of the gap";

  for (std::size_t i : {1u, 3u}) {
    cluster_.node(i).set("cluster.seeds", first.address());
    cluster_.node(i).start();
  }
  ASSERT_TRUE(eventually([&] { return cluster_.allVote(3) && cluster_.balanced(3); }));
  first.kill9();
  EXPECT_TRUE(eventually([&] { return cluster_.node(1).put("and", "on").status == 200; }));
  EXPECT_EQ(cluster_.node(3).value(key(0)), "new");
}

TEST_F(SnapshotFile, IsReplacedByAWholeOneOrStaysAsItWas) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.put("key", "value").status == 200; }));
  ASSERT_EQ(save(node).exitCode, 0);
  const std::string before = readFile(file_);
  node.kill9();
  const Finished refused = save(node);
  EXPECT_EQ(refused.exitCode, 1);
  EXPECT_THAT(refused.output, HasSubstr("does not respond"));
  EXPECT_EQ(readFile(file_), before);
  EXPECT_FALSE(fs::exists(file_.string() + ".partial"));
}

// A timer checks that backups work by writing them to nowhere, and runs as root.
TEST_F(SnapshotFile, ReplacesNoPipeDeviceOrLink) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.put("key", "value").status == 200; }));
  ASSERT_EQ(::mkfifo(file_.c_str(), 0600), 0);
  const Finished read = runToEnd({"/bin/bash", "-c",
                                  "cat " + file_.string() + " > $OUT & " + cliPath() + " --address " +
                                      node.address() + " snapshot save " + file_.string() + " && wait"},
                                 30s, {{"OUT", (cluster_.folder() / "read").string()}});
  EXPECT_EQ(read.exitCode, 0) << read.output;
  EXPECT_TRUE(fs::is_fifo(file_));
  const std::string whole = readFile(cluster_.folder() / "read");
  fs::remove(file_);

  fs::create_symlink("target", file_);
  EXPECT_EQ(save(node).exitCode, 0);
  EXPECT_TRUE(fs::is_symlink(file_));
  EXPECT_EQ(readFile(cluster_.folder() / "target").size(), whole.size());
  fs::remove(file_);

  fs::create_symlink("/dev/full", file_);
  const Finished full = save(node);
  EXPECT_EQ(full.exitCode, 1);
  EXPECT_THAT(full.output, HasSubstr("No space left on device"));
  fs::remove(file_);

  fs::create_directory(file_);
  EXPECT_THAT(save(node).output, HasSubstr("Is a directory"));
}

TEST_F(SnapshotFile, GoesThroughAPipeToAnotherCommand) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.put("key", "value").status == 200; }));
  for (const std::string output : {"-", "/dev/stdout"}) {
    const Finished done =
        runToEnd({"/bin/bash", "-c",
                  "set -o pipefail; " + cliPath() + " --address " + node.address() + " snapshot save " +
                      output + " 2> /dev/null | " + cliPath() + " --json snapshot inspect -"},
                 30s);
    EXPECT_EQ(factsIn(done)->getValue<int>("values"), 1) << output;
  }
}

TEST_F(SnapshotFile, WithoutAMajorityIsSavedWithWhatTheNodeHas) {
  cluster_.startThree();
  ASSERT_EQ(cluster_.node(3).put("key", "value").status, 200);
  cluster_.node(1).kill9();
  cluster_.node(2).kill9();
  const Finished refused = save(cluster_.node(3));
  EXPECT_EQ(refused.exitCode, 1);
  EXPECT_THAT(refused.output, HasSubstr("no_leader"));
  EXPECT_EQ(factsIn(save(cluster_.node(3), {"--local"}))->getValue<int>("values"), 1);
}

TEST_F(SnapshotFile, ThatIsDamagedOrCutShortOrMeantForAnotherFolderIsRefusedInOneLine) {
  TestNode& node = cluster_.addStarted();
  for (int i = 0; i < 20; ++i)
    ASSERT_TRUE(eventually([&] { return node.put(key(i), std::string(100, 'v')).status == 200; }));
  ASSERT_EQ(save(node).exitCode, 0);
  const Finished runs = restoreTo(cluster_.add());
  EXPECT_EQ(runs.exitCode, 1);
  EXPECT_THAT(runs.output, HasSubstr("no node 'node-2'"));
  const Finished superseding =
      run({"snapshot", "restore", file_.string(), (cluster_.folder() / "one-lost-node").string(), "node-1"});
  EXPECT_EQ(superseding.exitCode, 1);
  EXPECT_THAT(superseding.output, HasSubstr("still runs"));
  ASSERT_EQ(run({"new", "certificates", (cluster_.folder() / "tls").string(), "node-1"}).exitCode, 0);
  node.kill9();
  node.set("http.tls_certificate", (cluster_.folder() / "tls/node-1.pem").string());
  node.set("http.tls_key", (cluster_.folder() / "tls/node-1.key").string());
  node.start();
  ASSERT_TRUE(eventually([&] { return node.get("/ready").status == 400; }));
  const Finished guarded =
      run({"snapshot", "restore", file_.string(), (cluster_.folder() / "one-lost-node").string(), "node-1"});
  EXPECT_EQ(guarded.exitCode, 1);
  EXPECT_THAT(guarded.output, HasSubstr("does not tell its cluster"));
  node.kill9();
  node.unset("http.tls_certificate");
  node.unset("http.tls_key");
  const Finished taken = restoreTo(node);
  EXPECT_EQ(taken.exitCode, 1);
  EXPECT_THAT(taken.output, HasSubstr("holds a store already"));

  TestNode& fresh = cluster_.node(2);
  const Finished stranger = restoreTo(fresh);
  EXPECT_EQ(stranger.exitCode, 1);
  EXPECT_THAT(stranger.output, HasSubstr("there is no node 'node-2' in it; its nodes are node-1"));
  const std::string whole = readFile(file_);
  std::string flipped = whole;
  flipped[flipped.size() / 2] = static_cast<char>(flipped[flipped.size() / 2] ^ 1);
  for (const std::string& bytes : {flipped, whole.substr(0, whole.size() / 2), std::string(), whole + "x"}) {
    write(file_, bytes);
    for (const Finished& refused : {run({"snapshot", "inspect", file_.string()}), restoreTo(fresh)}) {
      EXPECT_EQ(refused.exitCode, 1);
      EXPECT_THAT(refused.output, HasSubstr("is not a complete snapshot"));
    }
  }
  EXPECT_FALSE(fs::exists(fresh.dataDir())) << "nothing is left behind";
}

TEST_F(SnapshotFile, RestoredOnEveryNodeItKeepsTheOwnersOfAllPartitions) {
  for (int i = 0; i < 3; ++i)
    cluster_.addStarted({{"cluster.replication_factor", "2"}, {"rebalance.grace", "1h"}});
  const TestNode& asked = cluster_.node(1);
  const auto owners = [&] {
    std::vector<std::set<std::string>> all;
    const auto partitions = asked.json("/partitions")->getArray("partitions");
    for (unsigned p = 0; p < partitions->size(); ++p) {
      all.push_back({partitions->getObject(p)->getValue<std::string>("primary_node")});
      for (const auto& replica : *partitions->getObject(p)->getArray("replica_nodes"))
        all.back().insert(replica.toString());
    }
    return all;
  };
  ASSERT_TRUE(eventually([&] { return cluster_.allActive(3) && cluster_.balanced(3, 2); }));
  ASSERT_EQ(asked.put("key", "value").status, 200);
  const auto before = owners();
  ASSERT_EQ(save(asked).exitCode, 0);
  for (TestNode* node : cluster_.running()) node->kill9();

  const auto restore = [&](const TestNode& node, const std::string& first) {
    return run({"snapshot", "restore", file_.string(), node.dataDir().string(), node.id(), "--keep-nodes",
                first, "sqlite", consensusUnderTest()});
  };
  EXPECT_THAT(restore(asked, "node-9").output, HasSubstr("there is no node 'node-9'"));
  for (std::size_t i = 1; i <= 3; ++i) {
    cluster_.node(i).loseData();
    const auto facts = factsIn(restore(cluster_.node(i), "node-1"));
    EXPECT_EQ(facts->optValue<std::string>("joins", ""), i == 1 ? "" : "node-1");
  }
  cluster_.node(2).start();  // before the first
  cluster_.node(1).start();
  ASSERT_TRUE(eventually([&] { return asked.status("node-3") == "down"; })) << "this one is late";
  cluster_.node(3).start();
  ASSERT_TRUE(eventually([&] { return cluster_.allActive(3) && cluster_.allVote(3); }));
  EXPECT_EQ(owners(), before);
  EXPECT_TRUE(eventually([&] { return cluster_.node(3).get("/v1/kv/key").body == "value"; }));
  ASSERT_EQ(asked.send({"PATCH", "/v1/rebalance/settings", R"({"even_after":"1s"})"}).status, 200);
  EXPECT_TRUE(eventually([&] {
    const auto primaries = asked.json("/partitions/stats")->getObject("partitions_per_node");
    return primaries && primaries->optValue<int>("node-3", 0) >= 21;
  })) << "the late node gets its primaries back";
  EXPECT_EQ(owners(), before);
}

TEST_F(SnapshotFile, ADryRunShowsTheDifferencesAndRefusesAsTheRestoreDoes) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.put("key", "value").status == 200; }));
  ASSERT_EQ(save(node).exitCode, 0);
  const fs::path fresh = cluster_.folder() / "fresh";
  const auto restore = [&](const fs::path& folder, std::vector<std::string> more) {
    more.insert(more.begin(), {"snapshot", "restore", file_.string(), folder.string(), node.id()});
    return more;
  };
  const auto expectRefused = [&](std::vector<std::string> words, const std::string& why) {
    const Finished real = run(words);
    EXPECT_THAT(real.output, HasSubstr(why));
    words.emplace_back("--dry-run");
    const Finished dry = run(words);
    EXPECT_NE(dry.exitCode, 0) << why;
    EXPECT_EQ(dry.exitCode, real.exitCode) << why;
    EXPECT_THAT(dry.output, testing::AllOf(HasSubstr("\"afterwards\":"), HasSubstr(why)));
  };
  expectRefused(restore(fresh, {}), "still runs");
  expectRefused(restore(node.dataDir(), {"--force"}), "holds a store already");
  EXPECT_EQ(run(restore(fresh, {"--force", "--dry-run"})).exitCode, 0);
  node.kill9();
  expectRefused(restore(node.dataDir(), {}), "holds a store already");
  expectRefused(restore(file_, {}), "is not a directory");
  expectRefused(restore(fresh, {"sqlight"}), "no store plugin 'sqlight'");
  EXPECT_TRUE(factsIn(run(restore(fresh, {"--dry-run"})))->getValue<bool>("dry_run"));
  EXPECT_FALSE(fs::exists(fresh));

  fs::create_directory(fresh);
  const OwnedDescriptor held(::open(fresh.c_str(), O_RDONLY | O_CLOEXEC));
  ASSERT_EQ(::flock(held.get(), LOCK_SH), 0);
  expectRefused(restore(fresh, {}), "is in use");
}

}  // namespace
}  // namespace clusterkit::test
