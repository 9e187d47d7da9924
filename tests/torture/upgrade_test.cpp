// A running cluster changes its version node by node, and goes back, while clients write, read and follow
// events. scripts/upgrade builds the old version and runs this.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <iomanip>
#include <iostream>
#include <memory>
#include <random>

#include "torture/mixed_cluster.hpp"
#include "torture/verdict.hpp"

namespace clusterkit::test {
namespace {

constexpr std::size_t kNodes = MixedCluster::kNodes, kClients = 6, kFollowers = 2;
constexpr std::size_t kWork = 300;  // operations that are answered by each mixture of versions

// How nodes are stopped for their upgrade, and what they are configured with.
struct Way {
  const char* name;
  bool killed;
  Settings settings;
};

std::ostream& operator<<(std::ostream& out, const Way& way) { return out << way.name; }

// What stands in the node's log behind the last `sign`, up to a quotation mark.
std::string lastIn(const TestNode& node, const std::string& sign) {
  const std::string log = node.log();
  const auto found = log.rfind(sign);
  if (found == std::string::npos) return "";
  const auto begin = found + sign.size();
  return log.substr(begin, log.find('"', begin) - begin);
}

class Upgrade : public testing::TestWithParam<Way> {
 protected:
  void SetUp() override {
    const char* build = std::getenv("CLUSTERKIT_OLD_BUILD");
    if (build == nullptr)
      GTEST_SKIP() << "scripts/upgrade OLD-COMMIT runs this beside a build of that commit";
    old_ = std::filesystem::path(build) / "bin/clusterkitd";
    std::cout << GetParam().name << std::endl;
    ASSERT_NO_FATAL_FAILURE(cluster_.startAll(old_));
    std::vector<HttpServer> servers;
    for (const TestNode* node : cluster_.running()) servers.push_back(node->server());
    const std::uint64_t seed = std::random_device()();
    clients_ = std::make_unique<Clients>(servers, kClients, seed);
    followers_ = std::make_unique<Followers>(servers, kFollowers, seed);
  }

  static bool snapshotsAreSmall() { return GetParam().settings.contains("consensus.snapshot_entries"); }

  // Gives every node another program, one after the other. Versions differ in who leads, too.
  void roll(const char* what, const std::filesystem::path& daemon) {
    std::cout << "  " << what << std::flush;
    for (std::size_t number = 1; number <= kNodes; ++number) {
      TestNode& node = cluster_.node(number);
      ASSERT_NO_FATAL_FAILURE(cluster_.lead(node));  // the hardest one to lose
      if (daemon == new_) expectTooEarlyToFinish(number - 1);
      const auto begun = std::chrono::steady_clock::now();
      ASSERT_NO_FATAL_FAILURE(GetParam().killed ? cluster_.replaceKilled(node, daemon)
                                                : cluster_.restart(node, daemon));
      const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begun;
      std::cout << "  " << node.id() << " " << std::fixed << std::setprecision(1) << took.count() << " s"
                << std::flush;
      ASSERT_NO_FATAL_FAILURE(cluster_.lead(node));
      if (daemon == new_) expectTooEarlyToFinish(number);
      ASSERT_NO_FATAL_FAILURE(cluster_.operate());
      const std::size_t goal = clients_->answered() + kWork;
      ASSERT_TRUE(cluster_.waitUntil([&] { return clients_->answered() >= goal; }))
          << "clients are not served";
      expectSameState(cluster_, kNodes);
    }
    std::cout << std::endl;
  }

  // A node of the other version joins with an empty folder, gets everything from the present ones, and is
  // removed again.
  void visit(const char* what, const std::filesystem::path& daemon) {
    const auto begin = [&] { return cluster_.leader().json("/v1/status")->optValue("first_index", 0); };
    ASSERT_TRUE(cluster_.waitUntil([&] { return !snapshotsAreSmall() || begin() > 1; }));
    TestNode& guest = cluster_.addWith(daemon);
    guest.start();
    ASSERT_TRUE(cluster_.waitUntil([&] { return guest.ready() && cluster_.allActive(kNodes + 1); }));
    const bool bySnapshot = guest.log().find("snapshot_restored") != std::string::npos;
    EXPECT_TRUE(bySnapshot || !snapshotsAreSmall());
    const HttpRequest removal{.method = "DELETE", .target = "/v1/nodes/" + guest.id()};
    ASSERT_TRUE(cluster_.waitUntil([&] {
      const int status = cluster_.node(1).send(removal).status;
      return status == 200 || status == 404;
    }));
    EXPECT_EQ(guest.process().waitExit(20s), 0) << guest.id();
    ASSERT_TRUE(cluster_.waitUntil([&] { return cluster_.isWhole(); }));
    std::cout << "  " << what << (bySnapshot ? " by their snapshot" : " by their log") << std::endl;
  }

  Finished finish() {
    return runToEnd({cliPath(), "--address", cluster_.node(1).address(), "upgrade", "finish"});
  }
  std::uint64_t level(const char* whose) {
    return cluster_.node(1).json("/v1/upgrade")->optValue<std::uint64_t>(whose, 0);
  }
  bool canRise() { return level("newest") > level("level"); }

  // Nodes 1 to `upgraded` have the new version.
  void expectTooEarlyToFinish(std::size_t upgraded) {
    if (upgraded == 0 || upgraded == kNodes || !canRise()) return;
    const Finished refused = finish();
    EXPECT_NE(refused.exitCode, 0) << refused.output;
    for (std::size_t number = 1; number <= kNodes; ++number) {
      const bool named = refused.output.find(cluster_.node(number).id() + " (") != std::string::npos;
      EXPECT_EQ(named, number > upgraded) << refused.output;
    }
  }

  // From then on the old version is refused, also on the folder of a node that was down meanwhile.
  void finishUpgrade() {
    TestNode &down = cluster_.node(3), &other = cluster_.node(2);
    ASSERT_EQ(down.stop(), 0);
    const Finished raised = finish();
    ASSERT_EQ(raised.exitCode, 0) << raised.output;
    ASSERT_FALSE(canRise()) << raised.output;
    std::cout << "  finished: the cluster is at feature level " << level("level") << std::endl;
    const auto index = [&](const char* which) {
      return other.json("/v1/status")->optValue<std::uint64_t>(which, 0);
    };
    const std::uint64_t now = index("last_index");
    ASSERT_TRUE(eventually([&] { return !snapshotsAreSmall() || index("snapshot_index") > now; }));
    ASSERT_NO_FATAL_FAILURE(expectOldIsRefusedOn(down, "that was down meanwhile"));
    ASSERT_EQ(other.stop(), 0);
    ASSERT_NO_FATAL_FAILURE(expectOldIsRefusedOn(other, "that has seen it"));
  }

  // And the folder is as good as before.
  void expectOldIsRefusedOn(TestNode& node, const char* which) {
    node.setDaemon(old_);
    node.start();
    const auto code = node.process().waitExit(20s);
    EXPECT_TRUE(code && *code != 0) << "the old version runs in an upgraded cluster";
    if (!code) node.kill9();
    std::string why = lastIn(node, "node_failed reason=\"");
    if (why.empty()) why = lastIn(node, "clusterkitd: ");
    EXPECT_THAT(why, testing::ContainsRegex("[Tt]his version")) << "it says why";
    std::cout << "  the old version on a folder " << which << " stops: " << why << std::endl;
    node.setDaemon(new_);
    node.start();
    ASSERT_TRUE(cluster_.waitUntil([&] { return node.ready() && cluster_.isWhole(); })) << node.id();
  }

  void expectOldDoesNotJoin() {
    TestNode& late = cluster_.addWith(old_);
    late.start();
    const std::string refusal = "node " + late.id() + " runs version ";
    ASSERT_TRUE(cluster_.waitUntil([&] { return !lastIn(late, refusal).empty(); })) << late.log();
    std::cout << "  the old version does not join: " << refusal << lastIn(late, refusal) << std::endl;
    EXPECT_EQ(late.stop(), 0);
  }

  std::filesystem::path old_;
  const std::filesystem::path new_ = daemonPath();
  MixedCluster cluster_{GetParam().settings};
  std::unique_ptr<Clients> clients_;
  std::unique_ptr<Followers> followers_;
};

TEST_P(Upgrade, LosesNothingForwardAndBackWhileClientsWork) {
  ASSERT_NO_FATAL_FAILURE(roll("upgraded:      ", new_));
  ASSERT_NO_FATAL_FAILURE(visit("an old node joined the new ones", old_));
  ASSERT_NO_FATAL_FAILURE(roll("gone back:     ", old_));
  ASSERT_NO_FATAL_FAILURE(visit("a new node joined the old ones", new_));
  ASSERT_NO_FATAL_FAILURE(roll("upgraded again:", new_));
  if (canRise()) {
    ASSERT_NO_FATAL_FAILURE(finishUpgrade());
    ASSERT_NO_FATAL_FAILURE(expectOldDoesNotJoin());
  } else {
    std::cout << "  nothing to finish: both versions have feature level " << level("level") << std::endl;
  }
  std::cout << "  " << expectNothingWrong(cluster_, kNodes, *clients_, *followers_) << std::endl;
  cluster_.expectSinksGotAllEvents();
  for (std::size_t number = 1; number <= kNodes; ++number) EXPECT_EQ(cluster_.node(number).stop(), 0);
}

// One version reads the other's snapshots, and the copies of a node move away while it is down.
const Settings kRestless{{"consensus.snapshot_entries", "300"},
                         {"consensus.trailing_entries", "50"},
                         {"health.interval", "200ms"},
                         {"rebalance.grace", "100ms"}};

INSTANTIATE_TEST_SUITE_P(, Upgrade,
                         testing::Values(Way{"Nodes are stopped by SIGTERM:", false, {}},
                                         Way{"Nodes are killed, and started when their copies have moved:",
                                             true, kRestless}),
                         [](const auto& way) { return way.param.killed ? "Killed" : "Stopped"; });

}  // namespace
}  // namespace clusterkit::test
