// What operators change stands in a file beside each node.
#include "e2e/support/hooked_cluster.hpp"

namespace clusterkit::test {
namespace {

class Audit : public testing::Test {
 protected:
  std::filesystem::path fileOf(const TestNode& node) const {
    return cluster_.folder() / (node.id() + ".audit");
  }
  void start() {
    for (std::size_t n = 1; n <= 3; ++n) {
      const std::string file = cluster_.folder() / ("node-" + std::to_string(n) + ".audit");
      cluster_.addStarted({{"sink.audit.plugin", "file"}, {"sink.audit.path", file}});
    }
    ASSERT_TRUE(eventually([&] { return cluster_.allActive(3); }));
  }
  // Its line in the file of this node, from `type` on; empty: there is none.
  std::string lineWith(const TestNode& node, const std::string& text) const {
    std::ifstream in(fileOf(node));
    for (std::string line; std::getline(in, line);)
      if (line.find(text) != std::string::npos) return line;
    return {};
  }
  void expectEverywhere(const std::string& text) {
    for (const TestNode* node : cluster_.running())
      EXPECT_TRUE(eventually([&] { return !lineWith(*node, text).empty(); })) << node->id() << ": " << text;
    const std::string first = lineWith(cluster_.node(1), text);
    for (const TestNode* node : cluster_.running()) EXPECT_EQ(lineWith(*node, text), first);
  }

  TestCluster cluster_;
};

TEST_F(Audit, ChangesThroughAnyNodeStandInTheFileOfEachNode) {
  ASSERT_NO_FATAL_FAILURE(start());
  ASSERT_TRUE(eventually([&] { return cluster_.balanced(3) && cluster_.allVote(3); }));
  const TestNode& follower = cluster_.follower();
  const HttpAnswer settings =
      follower.send({.method = "PATCH", .target = "/v1/cluster/settings", .body = R"({"max_voters":3})"});
  ASSERT_EQ(settings.status, 200) << settings.body;
  expectEverywhere(
      R"("action":"set_cluster_settings","subject":"","changed":{"max_voters":{"from":"5","to":"3"}}})");

  const std::string leader = cluster_.leader().id();
  const HttpAnswer transfer =
      cluster_.leader().send({.method = "POST", .target = "/v1/consensus/transfer?to=" + follower.id()});
  ASSERT_EQ(transfer.status, 200) << transfer.body;
  expectEverywhere(R"("action":"transfer_leadership","subject":")" + follower.id() + '"');

  const HttpAnswer drain = follower.send({.method = "POST", .target = "/v1/nodes/" + leader + "/drain"});
  ASSERT_EQ(drain.status, 200) << drain.body;
  expectEverywhere(R"("action":"drain_node","subject":")" + leader +
                   R"(","changed":{"drained":{"from":"no","to":"yes"}}})");
}

TEST_F(Audit, AChangeThroughAFollowerNamesTheTokenBehindIt) {
  ASSERT_NO_FATAL_FAILURE(start());
  const TestNode& follower = cluster_.follower();
  const HttpAnswer made =
      follower.send({.method = "PUT", .target = "/v1/tokens/deploy", .body = R"({"rules":["admin=write"]})"});
  ASSERT_EQ(made.status, 200) << made.body;
  const std::string token = made.body.substr(made.body.find("ck.deploy."), 53);
  expectEverywhere(R"("action":"create_token","subject":"deploy")");
  const HttpAnswer changed = follower.send({.method = "PATCH",
                                            .target = "/v1/cluster/settings",
                                            .body = R"({"max_voters":3})",
                                            .headers = {{"Authorization", "Bearer " + token}}});
  ASSERT_EQ(changed.status, 200) << changed.body;
  expectEverywhere(R"("by":"token deploy","action":"set_cluster_settings")");
  for (const TestNode* node : cluster_.running())
    EXPECT_EQ(lineWith(*node, token.substr(token.rfind('.') + 1)), "") << "never its secret";
}

}  // namespace
}  // namespace clusterkit::test
