// The stories about which nodes a client uses: those of its own cluster, and those that respond.
#include <Poco/Net/ServerSocket.h>
#include <Poco/Net/StreamSocket.h>
#include <gmock/gmock.h>

#include <filesystem>

#include "clients/shared_cluster.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;

const std::string kSetMine = R"({"do":"set","key":"mine","value":"x"})";

bool setsMine(DriverProcess& client) { return client.ask(kSetMine)->has("version"); }

void startUntilReady(TestNode& node) {
  node.start();
  ASSERT_TRUE(eventually([&] { return node.ready(); })) << node.log();
}

TEST_P(Clients, RefusesAnotherClusterAtItsAddress) {
  TestCluster lonely;
  TestNode& node = lonely.add();
  startUntilReady(node);
  const auto client = connected(GetParam(), {node.address()}, R"(,"timeout_ms":500)");
  ASSERT_TRUE(eventually([&] { return setsMine(*client); }));
  node.kill9();
  node.loseData();
  startUntilReady(node);
  EXPECT_TRUE(eventually([&] { return refusal(client->ask(kSetMine)) == "wrong_cluster, not_applied"; }));

  const std::string id = cluster().node(1).get("/health").headers["x-clusterkit-cluster"];
  const std::string real = cluster().node(1).address();
  EXPECT_TRUE(setsMine(*connected(GetParam(), {node.address(), real}, R"(,"cluster_id":")" + id + "\"")));
  const Finished put = runToEnd(
      {cliPath(), "--address", node.address() + "," + real, "--cluster-id", id, "kv", "put", "mine", "x"});
  EXPECT_EQ(put.exitCode, 0) << put.output;
  EXPECT_EQ(node.get("/v1/kv/mine").status, 404);
  EXPECT_THAT(text(client->ask(R"({"do":"connect","addresses":[":1"],"cluster_id":"prod"})")),
              HasSubstr("16 hex digits"));
}

TEST_P(Clients, ExposesAnOldCopyOfALoneNodeAndFollowsItsRecovery) {
  if (consensusUnderTest() != "raft") GTEST_SKIP() << "an outside engine still has the later writes";
  TestCluster lonely;
  TestNode& node = lonely.add();
  const std::filesystem::path copy = lonely.folder() / "copy";
  startUntilReady(node);
  node.stop();
  std::filesystem::copy(node.dataDir(), copy, std::filesystem::copy_options::recursive);
  startUntilReady(node);
  const auto client = clientOf({node.address()});
  for (int i = 0; i < 15; ++i) ASSERT_TRUE(setsMine(*client));
  const auto lost = client->ask(kSetMine)->getValue<std::uint64_t>("version");
  const auto cursor = node.json("/v1/watch?key=mine")->getValue<std::string>("cursor");
  node.kill9();
  node.loseData();
  std::filesystem::rename(copy, node.dataDir());
  startUntilReady(node);

  for (int i = 0; i < 20; ++i) ASSERT_TRUE(setsMine(*client));  // The log overtakes the cursor.
  EXPECT_THAT(node.get("/v1/watch?key=mine&cursor=" + cursor).body, HasSubstr("reset"));
  node.stop();
  startUntilReady(node);  // The finding survives a restart.
  EXPECT_THAT(node.get("/v1/status").body, HasSubstr("--old-copy"));
  EXPECT_THAT(node.send({"PUT", "/v1/kv/job?acquire=any"}).body, HasSubstr("--old-copy"));
  EXPECT_THAT(node.send({"POST", "/v1/groups/g/workers/w", R"({"run":"1","partitions":1})"}).body,
              HasSubstr("--old-copy"));

  node.stop();
  const Finished recovered =
      runToEnd({cliPath(), "recover", node.dataDir(), "--old-copy", "--as-sole-voter"});
  ASSERT_EQ(recovered.exitCode, 0) << recovered.output;
  startUntilReady(node);
  EXPECT_GT(client->ask(kSetMine)->getValue<std::uint64_t>("version"), lost + 1000);
  EXPECT_THAT(node.get("/v1/status").body, testing::Not(HasSubstr("--old-copy")));
}

TEST_P(Clients, FollowsTheMembersWhenItsOnlyNodeIsGone) {
  TestNode& first = cluster().follower();
  const auto client = connected(GetParam(), {first.address()}, R"(,"follow_members":true)");
  ASSERT_TRUE(setsMine(*client));
  first.kill9();
  EXPECT_TRUE(setsMine(*client));
  startUntilReady(first);
}

TEST_P(Clients, TriesASilentNodeOnlyOnce) {
  Poco::Net::ServerSocket silent(Poco::Net::SocketAddress("127.0.0.1", 0));
  const std::string well = cluster().node(1).address();
  const auto client = clientOf({silent.address().toString(), well, well, well});
  EXPECT_TRUE(setsMine(*client));
  EXPECT_TRUE(client->ask(R"({"do":"owners","key":"k"})")->has("primary"));
  EXPECT_TRUE(setsMine(*client));
  silent.acceptConnection();
  EXPECT_FALSE(silent.poll(Poco::Timespan(), Poco::Net::Socket::SELECT_READ));
}

TEST_P(Clients, SendsNothingInClearTextBesideAnAddressWithTls) {
  const std::string down = "https://127.0.0.1:" + std::to_string(freePort());
  const auto client = connected(GetParam(), {down, cluster().node(1).address()}, R"(,"timeout_ms":300)");
  EXPECT_EQ(refusal(client->ask(R"({"do":"set","key":"clear","value":"x"})")), "unreachable, not_applied");
  EXPECT_EQ(cluster().node(1).value("clear"), std::nullopt);
}

}  // namespace
}  // namespace clusterkit::test
