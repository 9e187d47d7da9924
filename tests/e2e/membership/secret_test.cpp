// One shared secret decides who may join: founded with it, taken up by a running cluster, and changed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <thread>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;

constexpr const char* kKey = "cluster.secret_file";

void clusterkit(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), cliPath());
  const Finished command = runToEnd(arguments);
  EXPECT_EQ(command.exitCode, 0) << command.output;
}

void reload(const TestNode& node) { clusterkit({"--address", node.address(), "reload"}); }

bool warns(const TestNode& node, const std::string& text) {
  return node.get("/ready").body.find(text) != std::string::npos;
}

bool encrypts(const TestNode& node) {
  const auto peer = node.json("/v1/status")->getObject("peer");
  return !peer.isNull() && !peer->optValue<std::string>("transport_key", "").empty();
}

class Secret : public testing::Test {
 protected:
  std::string newSecret(const std::string& name) const {
    const std::string file = (directory_.path() / name).string();
    clusterkit({"new", "secret", file});
    return file;
  }

  const TempDir directory_;
};

TEST_F(Secret, LetsInOnlyWhoKnowsIt) {
  TestCluster cluster({{kKey, newSecret("ours")}});
  TestNode& founder = cluster.addStarted();
  TestNode& member = cluster.addStarted();
  ASSERT_TRUE(eventually([&] { return member.ready() && cluster.allActive(2); })) << member.log();
  EXPECT_TRUE(encrypts(founder) && encrypts(member));

  TestNode& without = cluster.add();
  without.unset(kKey);
  without.start();
  TestNode& other = cluster.addStarted({{kKey, newSecret("theirs")}});
  const auto says = [](const TestNode& node, const std::string& text) {
    return eventually([&] { return node.log().find(text) != std::string::npos; });
  };
  EXPECT_TRUE(says(without, "this cluster has a secret: set cluster.secret_file")) << without.log();
  EXPECT_TRUE(says(other, "it has another secret")) << other.log();
  EXPECT_TRUE(
      says(founder, "node_refused address=" + without.address() + " reason=\"it has no cluster.secret_file"))
      << founder.log();
  EXPECT_TRUE(says(founder, "node_refused address=" + other.address() + " reason=\"it has another secret"));
  for (const TestNode* stranger : {&without, &other}) {
    EXPECT_EQ(stranger->get("/ready").status, 503);
    EXPECT_TRUE(eventually([&] { return warns(*stranger, "secret"); })) << stranger->get("/ready").body;
    EXPECT_EQ(founder.status(stranger->id()), "");
  }

  without.set(kKey, *founder.setting(kKey));
  without.stop();
  without.start();
  EXPECT_TRUE(eventually([&] { return without.ready() && cluster.allActive(3); })) << without.log();
}

TEST_F(Secret, LetsANodeJoinWhileAccessIsClosed) {
  TestCluster cluster({{kKey, newSecret("ours")}});
  TestNode& founder = cluster.addStarted();
  ASSERT_TRUE(eventually([&] { return founder.ready(); }));
  const HttpAnswer token =
      founder.send({.method = "PUT", .target = "/v1/tokens/root", .body = R"({"rules":["admin=write"]})"});
  ASSERT_EQ(token.status, 200) << token.body;
  ASSERT_EQ(founder.send({.method = "POST", .target = "/v1/access/close"}).status, 200);
  const TestNode& newcomer = cluster.addStarted();
  EXPECT_TRUE(eventually([&] { return newcomer.ready(); })) << newcomer.log();
  EXPECT_EQ(newcomer.get("/cluster").status, 401) << "it is closed there, too";
}

TEST_F(Secret, WithoutOneAJoinNeedsAnAdministratorsTokenWhileAccessIsClosed) {
  TestCluster cluster;
  TestNode& founder = cluster.addStarted();
  ASSERT_TRUE(eventually([&] { return founder.ready(); }));
  const HttpAnswer made =
      founder.send({.method = "PUT", .target = "/v1/tokens/root", .body = R"({"rules":["admin=write"]})"});
  const std::size_t begin = made.body.find("ck.root.");
  const std::string token = made.body.substr(begin, made.body.find('"', begin) - begin);
  ASSERT_EQ(founder.send({.method = "POST", .target = "/v1/access/close"}).status, 200);
  TestNode& newcomer = cluster.addStarted();
  ASSERT_TRUE(eventually([&] { return warns(newcomer, "cluster.join_token_file"); })) << newcomer.log();
  newcomer.stop();
  const auto file = directory_.write("root.token", token + "\n");
  newcomer.set("cluster.join_token_file", file.string());
  newcomer.start();
  ASSERT_TRUE(eventually([&] { return newcomer.ready(); })) << newcomer.log();
  newcomer.stop();
  std::filesystem::remove(file);
  newcomer.start();
  EXPECT_TRUE(eventually([&] { return newcomer.ready(); })) << "a member needs no token\n" << newcomer.log();
}

TEST_F(Secret, IsCheckedWithoutMakingAKey) {
  TestCluster cluster({{kKey, newSecret("ours")}});
  TestNode& node = cluster.add();
  const auto elsewhere = directory_.path() / "own.key";
  for (const bool own : {false, true}) {
    if (own) node.set("transport.key_file", elsewhere.string());
    const Finished check = node.checkConfig();
    EXPECT_EQ(check.exitCode, 0) << check.output;
    EXPECT_FALSE(std::filesystem::exists(node.dataDir()));
    EXPECT_FALSE(std::filesystem::exists(elsewhere));
  }
  node.set("plugins.transport", "inproc");
  node.unset("transport.key_file");
  node.unset("transport.listen");
  const Finished refused = node.checkConfig();
  EXPECT_EQ(refused.exitCode, 2);
  EXPECT_THAT(refused.output, HasSubstr("needs a transport that makes its own keys, and 'inproc' does not"));
}

// Writes one value after the other, each until a node has taken it.
class SteadyWriter {
 public:
  explicit SteadyWriter(TestCluster& cluster) : cluster_(cluster), thread_([this] { run(); }) {}
  ~SteadyWriter() { stop(); }
  int stop() {
    stopping_ = true;
    if (thread_.joinable()) thread_.join();
    return written_;
  }
  int written() const { return written_; }

 private:
  void run() {
    for (std::size_t node = 1; !stopping_; node = node % cluster_.size() + 1)
      if (cluster_.node(node).put("w" + std::to_string(written_), "v").status == 200) ++written_;
  }

  TestCluster& cluster_;
  std::atomic<int> written_{0};
  std::atomic<bool> stopping_{false};
  std::thread thread_;
};

TEST_F(Secret, IsTakenUpByARunningClusterNodeByNode) {
  TestCluster cluster;
  cluster.startThree();
  const std::string secret = newSecret("ours");
  TestNode& away = cluster.node(3);
  away.kill9();
  SteadyWriter writer(cluster);
  for (const std::size_t number : {1u, 2u}) {
    TestNode& node = cluster.node(number);
    const int before = writer.written();
    node.set(kKey, secret);
    node.stop();
    node.start();
    ASSERT_TRUE(eventually([&] { return node.ready() && writer.written() > before + 10; })) << node.log();
    if (number == 1) {
      EXPECT_TRUE(eventually([&] { return warns(node, "set cluster.secret_file there"); }));
    }
  }
  away.set(kKey, secret);
  away.start();
  ASSERT_TRUE(eventually([&] { return away.ready() && cluster.allActive(3); })) << away.log();
  const int written = writer.stop();
  EXPECT_EQ(away.value("w" + std::to_string(written - 1)), "v");
  for (const std::size_t number : {1u, 2u, 3u}) {
    TestNode& node = cluster.node(number);
    EXPECT_TRUE(encrypts(node));
    EXPECT_TRUE(eventually([&] { return !warns(node, "warnings"); })) << node.get("/ready").body;
  }
}

TEST_F(Secret, IsChangedWhileANodeIsAway) {
  TestCluster cluster;
  const std::string old = newSecret("old");
  const auto fileOf = [&](std::size_t number) { return directory_.path() / std::to_string(number); };
  for (const std::size_t number : {1u, 2u, 3u}) {
    std::filesystem::copy_file(old, fileOf(number));
    cluster.addStarted({{kKey, fileOf(number).string()}});
  }
  ASSERT_TRUE(
      eventually([&] { return cluster.node(3).ready() && cluster.allActive(3) && cluster.allVote(3); }));
  TestNode& away = cluster.node(3);
  away.kill9();

  clusterkit({"new", "secret", fileOf(1), "--add"});
  const std::string both = readFile(fileOf(1)), fresh = both.substr(0, both.find('\n') + 1);
  for (const std::string& text : {both, fresh})
    for (const std::size_t number : {1u, 2u}) {
      std::ofstream(fileOf(number)) << text;
      reload(cluster.node(number));
    }

  away.start();
  ASSERT_TRUE(eventually([&] { return away.ready() && cluster.allActive(3); }))
      << "it is a member all the same";
  EXPECT_TRUE(eventually([&] { return warns(away, "it has another secret"); })) << away.get("/ready").body;
  EXPECT_TRUE(eventually([&] {
    return cluster.node(1).log().find("node_refused address=" + away.address()) != std::string::npos;
  }));
  std::ofstream(fileOf(3)) << fresh;
  reload(away);
  EXPECT_TRUE(eventually([&] { return !warns(away, "another secret"); })) << away.get("/ready").body;
  TestNode& joins = cluster.addStarted({{kKey, fileOf(3).string()}});
  EXPECT_TRUE(eventually([&] { return joins.ready() && cluster.allActive(4); })) << joins.log();
}

}  // namespace
}  // namespace clusterkit::test
