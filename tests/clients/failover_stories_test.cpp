// The stories about which nodes a client uses: those of its own cluster, and those that respond.
#include <Poco/Net/ServerSocket.h>
#include <Poco/Net/StreamSocket.h>
#include <gmock/gmock.h>

#include <array>
#include <csignal>
#include <filesystem>
#include <future>
#include <thread>

#include "clients/lost_responses.hpp"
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
  const std::string both = down + "," + cluster().node(1).address();
  EXPECT_EQ(runToEnd({cliPath(), "--address", both, "kv", "put", "clear", "x"}).exitCode, 1);
  EXPECT_EQ(cluster().node(1).value("clear"), std::nullopt);
}

void watchUntilSynced(DriverProcess& client, const std::string& key) {
  client.ask(R"({"do":"watch","key":")" + key + "\"}");
  for (const char* kind : {"reset", "synced"}) ASSERT_THAT(text(client.ask(kNextChange)), HasSubstr(kind));
}

// The languages share one test, because it outlasts a whole long poll.
TEST(AllClients, KeepAQuietWatchAwayFromASilentNode) {
  TestCluster lonely;
  TestNode& node = lonely.add();
  startUntilReady(node);
  Poco::Net::ServerSocket silent(Poco::Net::SocketAddress("127.0.0.1", 0));
  std::vector<std::unique_ptr<DriverProcess>> clients;
  for (const Language& language : kLanguages) {
    clients.push_back(connected(language, {node.address(), silent.address().toString()}));
    watchUntilSynced(*clients.back(), "quiet");
    clients.back()->send(R"({"do":"change","wait_ms":11000})");
  }
  for (const auto& client : clients) EXPECT_EQ(text(client->answer()), R"({"change":null})");
  ASSERT_EQ(node.send({"PUT", "/v1/kv/quiet", "news"}).status, 200);
  for (const auto& client : clients) EXPECT_THAT(text(client->ask(kNextChange)), HasSubstr("news"));
  EXPECT_FALSE(silent.poll(Poco::Timespan(), Poco::Net::Socket::SELECT_READ));
}

TEST_P(Clients, LocksWritesAndWatchesWhileWatchesFillTheConnectionsOfItsHost) {
  TestCluster lonely;
  TestNode& node = lonely.add({{"http.max_connections_per_source", "256"}});
  startUntilReady(node);
  const std::string target =
      "/v1/watch?key=quiet&cursor=" + node.json("/v1/watch?key=quiet")->getValue<std::string>("cursor");
  const std::string poll = "GET " + target + "&wait=5m HTTP/1.1\r\nHost: localhost\r\n\r\n";
  std::vector<Poco::Net::StreamSocket> others;
  ASSERT_TRUE(eventually([&] {
    // The short poll below can take the place of a long one, which is then refused.
    std::erase_if(others, [](const Poco::Net::StreamSocket& one) {
      return one.poll(Poco::Timespan(), Poco::Net::Socket::SELECT_READ);
    });
    while (others.size() < 252)  // Polls must leave 1/64 of the connections free.
      others.emplace_back(Poco::Net::SocketAddress(node.address()))
          .sendBytes(poll.data(), static_cast<int>(poll.size()));
    return node.get(target + "&wait=1ms").status == 429;
  }));

  const auto client = clientOf({node.address()});
  watchUntilSynced(*client, "mine");
  EXPECT_GT(client->ask(R"({"do":"lock","key":"job","wait_ms":50000})")->optValue<std::uint64_t>("lock", 0),
            0U);
  EXPECT_TRUE(setsMine(*client));
  EXPECT_THAT(text(client->ask(kNextChange)), HasSubstr(R"("set")"));
}

// With idempotency_retain = 100, a cluster knows nothing of a key after 1,100 others.
void displaceIdempotencyKeys(const TestNode& node) {
  std::array<std::jthread, 12> writers;
  for (std::size_t writer = 0; writer < writers.size(); ++writer)
    writers[writer] = std::jthread([&node, writer] {
      for (std::size_t i = 0; i < 100; ++i) {
        const std::string key = std::to_string(100 * writer + i);
        EXPECT_EQ(node.send({.method = "PUT",
                             .target = "/v1/kv/mine",
                             .body = "later",
                             .headers = {{"Idempotency-Key", key}}})
                      .status,
                  200);
      }
    });
}

// The languages share one test, because it needs so many writes.
TEST(AllClients, ApplyAFirstWriteOnceWhenAnAttemptArrivesAfterItsKeyIsForgotten) {
  TestCluster lonely;
  TestNode& node = lonely.add({{"cluster.idempotency_retain", "100"}});
  startUntilReady(node);
  LostResponses between(node.address());
  std::vector<std::unique_ptr<DriverProcess>> clients;
  std::vector<std::string> firstAttempts;
  for (const Language& language : kLanguages) {
    clients.push_back(connected(language, {between.address(), node.address()}));
    ASSERT_TRUE(setsMine(*clients.back()));
    firstAttempts.push_back(between.lastWrite());
  }
  displaceIdempotencyKeys(node);
  for (const std::string& attempt : firstAttempts) {
    Poco::Net::StreamSocket late{Poco::Net::SocketAddress(node.address())};
    late.sendBytes(attempt.data(), static_cast<int>(attempt.size()));
    char status[13] = "";
    late.receiveBytes(status, sizeof status - 1, MSG_WAITALL);
    EXPECT_STREQ(status, "HTTP/1.1 409") << attempt;
  }
  EXPECT_EQ(node.value("mine"), "later");
  for (const auto& client : clients) {
    const auto slowFrom = std::chrono::steady_clock::now() + std::chrono::seconds(1);
    EXPECT_TRUE(setsMine(*client) || std::chrono::steady_clock::now() > slowFrom)
        << "a quick refusal renews an outdated index";
  }
  for (const Language& language : kLanguages)
    EXPECT_TRUE(setsMine(*connected(language, {between.address(), node.address()}))) << "without an index";
}

TEST(AllClients, ApplyAWriteOnceWhenAProxyRetriesItAfterItsKeyIsForgotten) {
  TestCluster lonely;
  TestNode& node = lonely.add({{"cluster.idempotency_retain", "100"}});
  startUntilReady(node);
  LostResponses proxy(node.address(), LostResponses::Then::Hold);
  std::vector<std::future<std::string>> results;
  for (const Language& language : kLanguages) {
    auto client = connected(language, {proxy.address()}, R"(,"timeout_ms":60000)");
    results.push_back(std::async(std::launch::async,
                                 [client = std::move(client)] { return refusal(client->ask(kSetMine)); }));
    ASSERT_TRUE(eventually([&] { return proxy.heldWrites() == results.size(); }));
  }
  const auto proxyTimeout = std::chrono::steady_clock::now() + std::chrono::milliseconds(1100);
  displaceIdempotencyKeys(node);
  proxy.retryAt(proxyTimeout);
  for (auto& result : results) EXPECT_EQ(result.get(), "idempotency_expired, unknown");
  EXPECT_EQ(node.value("mine"), "later");
}

TEST(AllClients, DoNotAdoptAClusterThatRefusesThem) {
  TestCluster foreign, own;
  TestNode &stranger = foreign.add(), &node = own.add();
  startUntilReady(stranger);
  startUntilReady(node);
  const std::string made = stranger.send({"PUT", "/v1/tokens/admin", R"({"rules":["admin=write"]})"}).body;
  const std::size_t begin = made.find("\"ck.") + 1;
  const std::string token = made.substr(begin, made.find('"', begin) - begin);
  ASSERT_EQ(stranger.send({"POST", "/v1/access/close", "", {{"Authorization", "Bearer " + token}}}).status,
            200);
  std::vector<std::unique_ptr<DriverProcess>> clients;
  for (const Language& language : kLanguages) {
    clients.push_back(connected(language, {stranger.address(), node.address()}));
    EXPECT_FALSE(setsMine(*clients.back()));
  }
  stranger.stop();
  for (const auto& client : clients) EXPECT_TRUE(setsMine(*client));
}

TEST(CliSessions, DeleteAnEphemeralKeyHoweverTheCommandEnds) {
  TestCluster lonely;
  TestNode& node = lonely.add();
  startUntilReady(node);
  const auto put = [&](const std::string& flag, const std::string& value) {
    return std::vector<std::string>{cliPath(), "--address", node.address(), "kv", "put",
                                    "on",      "x",         "--ephemeral",  flag, value};
  };
  const auto started = [&](const std::string& ttl) {
    Process process({put("--ttl", ttl), lonely.folder() / "put.log", {}});
    EXPECT_TRUE(eventually([&] { return node.value("on") == "x"; }));
    return process;
  };
  const auto isDeleted = [&] { return node.get("/v1/kv/on").status == 404; };
  EXPECT_THAT(runToEnd(put("--cas", "0")).output, HasSubstr("--cas does not go with --ephemeral"));
  Process stopped = started("1h");
  EXPECT_EQ(runToEnd(put("--ttl", "1h")).exitCode, 1) << "another session has the key";
  stopped.signal(SIGTERM);
  EXPECT_EQ(stopped.waitExit(std::chrono::seconds(20)), 0);
  EXPECT_TRUE(eventually(isDeleted));

  Process paused = started("4s");
  paused.freeze();
  EXPECT_TRUE(eventually(isDeleted));
  paused.signal(SIGCONT);
  EXPECT_EQ(paused.waitExit(std::chrono::seconds(20)), 1);
}

}  // namespace
}  // namespace clusterkit::test
