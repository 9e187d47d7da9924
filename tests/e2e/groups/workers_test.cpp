// The C++ Worker and GroupRouter on real nodes, where groups meet failures, access, restores and full disks.
#include <clusterkit/group_router.hpp>
#include <clusterkit/lock.hpp>
#include <fstream>

#include "e2e/groups/group_story.hpp"
#include "e2e/support/loop_disk.hpp"
#include "support/test_authority.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;

class Workers : public GroupStory {
 protected:
  // Each grant is renewed by a request that is sent from now on.
  static bool renews(const Worker& worker, Duration ttl) {
    const MonotonicTime later = std::chrono::steady_clock::now() + ttl;
    const std::vector<Grant> grants = worker.grants();
    return !grants.empty() &&
           eventually([&] { return grants[0].heldUntil() > later || !grants[0].held(); }) && grants[0].held();
  }

  // Both workers and the router ask the leader first.
  void loseNothingWhenTheLeaderGets(int signal) {
    cluster_.startThree();
    TestNode &leader = cluster_.leader(), &other = cluster_.follower();
    Words nodes{leader.address()};
    for (const TestNode* node : cluster_.running())
      if (node != &leader) nodes.push_back(node->address());
    Process command = work(leader, "out", {"--partitions", "4", "--id", "a"});
    ASSERT_TRUE(writes("out", 4));
    Worker worker(nodes, "mail", counting("b", 4));
    const GroupRouter router(nodes, "mail");
    ASSERT_TRUE(spreads(other, {{"a", 2}, {"b", 2}}) && eventually([&] { return gained_ == 2; }));
    const auto before = holders(other);
    leader.process().signal(signal);
    ASSERT_TRUE(renews(worker, 10s));
    EXPECT_TRUE(eventually([&] { return holders(other) == before; }));
    EXPECT_EQ(lost_, 0);
    worker.leave();
    ASSERT_TRUE(writes("out", 6));
    EXPECT_TRUE(eventually([&] {
      return std::ranges::all_of(Words{"a", "b", "c", "d", "e", "f"}, [&](const std::string& key) {
        return router.owner(key).value_or(GroupOwner{}).worker == "a";
      });
    }));
    EXPECT_EQ(linesOf("out"), 6) << outputOf("out");
  }
};

TEST_F(Workers, LoseNothingWhenTheLeaderIsKilled) { loseNothingWhenTheLeaderGets(SIGKILL); }

TEST_F(Workers, LoseNothingWhenTheLeaderIsPaused) { loseNothingWhenTheLeaderGets(SIGSTOP); }

TEST_F(Workers, WriteFencedUntilLostHasReturnedAndLocksUntilTheirRelease) {
  const Words nodes{startOne().address()};
  Client client(nodes);
  WorkerOptions options = counting("a", 1);
  options.lost = [&](const Grant& grant) { client.setDataFenced("checkpoint", "last", grant.fence()); };
  Worker worker(nodes, "mail", options);
  ASSERT_TRUE(eventually([&] { return gained_ == 1; }));
  const Grant grant = worker.grants().at(0);
  EXPECT_TRUE(client.setDataFenced("checkpoint", "first", grant.fence(), 0).applied);
  EXPECT_FALSE(client.setDataFenced("checkpoint", "again", grant.fence(), 0).applied);
  worker.leave();
  EXPECT_EQ(codeOf([&] { client.setDataFenced("checkpoint", "late", grant.fence()); }), "fenced");
  EXPECT_EQ(codeOf([&] { client.deleteDataFenced("checkpoint", grant.fence()); }), "fenced");
  EXPECT_EQ(cluster_.node(1).value("checkpoint"), "last");

  Lock lock(nodes, "jobs/a b");
  ASSERT_TRUE(lock.acquire(60s));
  const Finished put = runToEnd({cliPath(), "--address", nodes[0], "kv", "put", "checkpoint", "locked",
                                 "--lock", "jobs/a b", "--lock-index", std::to_string(lock.index().value)});
  EXPECT_EQ(put.exitCode, 0) << put.output;
  EXPECT_TRUE(client.deleteDataFenced("checkpoint", lock.fence()).applied);
  lock.release();
  EXPECT_EQ(codeOf([&] { client.setDataFenced("checkpoint", "late", lock.fence()); }), "fenced");
}

TEST_F(Workers, GiveBackPartitionsWithTheirReasons) {
  const TestNode& node = startOne();
  WorkerOptions options{.partitions = 3, .onError = [](const ClientError&) {}, .progressTimeout = 2s};
  options.gained = [](const Grant& grant) {
    grant.progress();
    if (grant.partition == "partition-0") grant.fail("bad input");
    if (grant.partition == "partition-1") throw std::runtime_error("disk full");
  };
  const Worker worker({node.address()}, "mail", options);
  for (const char* reason : {"bad input", "disk full", "no progress for 2s"})
    EXPECT_TRUE(eventually([&] {
      return node.get("/v1/groups/mail").body.find(reason) != std::string::npos;
    })) << reason;
  EXPECT_THAT(node.get("/v1/explain?group=mail&partition=partition-0").body, HasSubstr("bad input"));
}

TEST_F(Workers, FollowAResizedGroupAsItsRouterDoes) {
  const TestNode& node = startOne();
  const GroupRouter router({node.address()}, "mail");
  WorkerOptions options = counting("a", 2);
  options.address = "a.example:9000";
  Worker worker({node.address()}, "mail", options);
  EXPECT_EQ(router.owner("user:123", 60s).value_or(GroupOwner{}).address, "a.example:9000");
  ASSERT_EQ(
      node.send({"PUT", "/v1/groups/mail", R"({"partitions":64})", {{"Content-Type", "application/json"}}})
          .status,
      200);
  EXPECT_TRUE(eventually(
      [&] { return worker.grants().size() == 64 && router.partitionOf("user:123") == "partition-48"; }));
}

TEST_F(Workers, NeedOnlyTheirRuleInAClosedClusterOverTls) {
  const TestAuthority authority;
  const Certificate own = authority.issue("node");
  const TestNode& node = cluster_.addStarted({{"http.tls_certificate", own.certificate},
                                              {"http.tls_key", own.key},
                                              {"http.tls_authorities", authority.file()}});
  const Words nodes{"https://" + node.address()};
  const std::string setUp =
      "set -e; ck() { $CLI --authorities $CA --address $NODE \"$@\"; }; cd $DIR; ck wait; "
      "ck token new root admin=write >root; ck token new worker groups:ma=write values:mail/=write >worker; "
      "ck token new router groups:mail=read >router; ck --token-file root access close";
  const Finished closed = runToEnd(
      {"/bin/sh", "-c", setUp}, 60s,
      {{"CLI", cliPath()}, {"CA", authority.file()}, {"NODE", nodes[0]}, {"DIR", cluster_.folder()}});
  ASSERT_EQ(closed.exitCode, 0) << closed.output;
  const auto as = [&](const std::string& token) {
    return ClientOptions{.tokenFile = fileOf(token), .authorities = authority.file()};
  };
  const auto join = [&](const std::string& group, const ClientOptions& client) {
    return codeOf([&] { const Worker worker(nodes, group, {.partitions = 2}, client); });
  };
  EXPECT_EQ(join("mail", {.authorities = authority.file()}), "unauthorized");
  EXPECT_EQ(join("mail", as("router")), "forbidden");
  EXPECT_EQ(join("other", as("worker")), "forbidden");
  Worker worker(nodes, "mail", counting("a", 1), as("worker"));
  const GroupRouter router(nodes, "mail", as("router"));
  EXPECT_EQ(router.owner("key", 60s).value_or(GroupOwner{}).worker, "a");
  const Process command(
      {{cliPath(), "--address", nodes[0], "--authorities", authority.file(), "--token-file", fileOf("worker"),
        "work", "mail", "--", "/bin/sh", "-c",
        "$CLI kv put mail/done 1 --epoch $CLUSTERKIT_EPOCH && echo written; exec sleep 1000"},
       fileOf("out"),
       {{"CLI", cliPath()}}});
  worker.leave();
  EXPECT_TRUE(says("out", "written")) << outputOf("out");
  EXPECT_THAT(outputOf("out"), testing::Not(HasSubstr("name them by --node")))
      << "the renewals list the nodes";
  const Finished refused = runToEnd(
      {cliPath(), "--address", nodes[0], "--authorities", authority.file(), "work", "mail", "--", "true"});
  EXPECT_THAT(refused.output, testing::StartsWith("clusterkit: authentication is required"));
}

TEST_F(Workers, GetNothingForMaxTtlAfterARestoreAndThenHigherEpochs) {
  TestNode& node = startOne();
  const std::string copy = fileOf("copy"), settings = R"({"partitions":1,"max_ttl":"3s"})";
  ASSERT_EQ(node.send({"PUT", "/v1/groups/mail", settings, {{"Content-Type", "application/json"}}}).status,
            200);
  ASSERT_EQ(runToEnd({cliPath(), "--address", node.address(), "snapshot", "save", copy}).exitCode, 0);
  WorkerOptions options = counting("a", 1, 3s);
  options.onError = [](const ClientError&) {};  // a slow restore costs the lease
  const Worker worker({node.address()}, "mail", options);
  const GroupRouter router({node.address()}, "mail");
  ASSERT_TRUE(eventually([&] { return gained_ == 1; }));
  const Grant old = worker.grants().at(0);
  node.kill9();
  node.loseData();
  const Finished restored = runToEnd(
      {cliPath(), "snapshot", "restore", copy, node.dataDir(), node.id(), "sqlite", consensusUnderTest()});
  ASSERT_EQ(restored.exitCode, 0) << restored.output;
  const MonotonicTime started = std::chrono::steady_clock::now();
  node.start();
  ASSERT_TRUE(eventually([&] { return gained_ == 2; }));
  EXPECT_GE(std::chrono::steady_clock::now(), started + 3s);
  EXPECT_EQ(lost_, 1);
  const Epoch epoch = worker.grants().at(0).epoch;
  EXPECT_GT(epoch, old.epoch);
  EXPECT_LT(old.heldUntil(), std::chrono::steady_clock::now())
      << "the new lease is not that of the old grant";
  EXPECT_TRUE(eventually([&] { return router.owner("key").value_or(GroupOwner{}).epoch == epoch; }));
}

TEST_F(Workers, KeepTheirPartitionsWhileTheDiskIsFull) {
  TestNode& node = cluster_.add();
  const std::filesystem::path disk = node.dataDir() / "store";
  std::filesystem::create_directories(disk);
  if (!enterOwnMounts() || ::mount("tmpfs", disk.c_str(), "tmpfs", 0, "size=24m") != 0)
    GTEST_SKIP() << "mounting a tmpfs is not allowed here";
  node.start();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  Worker worker({node.address()}, "mail", counting("a", 2, 4s));
  ASSERT_TRUE(eventually([&] { return gained_ == 2; }));
  std::ofstream(disk / "ballast") << std::string(18 << 20, 'b');
  const HttpRequest large{.method = "PUT", .target = "/v1/kv/large", .body = std::string(200'000, 'v')};
  ASSERT_TRUE(eventually([&] { return http(node.port(), large, 500ms).status == 503; }));
  EXPECT_TRUE(renews(worker, 4s));
  EXPECT_EQ(lost_, 0);
  std::filesystem::remove(disk / "ballast");
  worker.leave();
  EXPECT_TRUE(spreads(node, {}));
  node.kill9();
  ::umount2(disk.c_str(), MNT_DETACH);
}

}  // namespace
}  // namespace clusterkit::test
