// Tests transactions, TTLs and watches on real nodes: across a leader failure, with authentication enabled,
// and across a restore.
#include <Poco/JSON/Parser.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

class WatchedValues : public testing::Test {
 protected:
  using Clock = std::chrono::steady_clock;

  HttpAnswer ask(const TestNode& node, const std::string& method, const std::string& target,
                 const std::string& body = "", const std::string& key = "") const {
    HttpRequest request{method, target, body};
    if (!token_.empty()) request.headers["Authorization"] = "Bearer " + token_;
    if (!key.empty()) request.headers["Idempotency-Key"] = key;
    return node.send(request);
  }
  // Until it is known to be applied; its body is its key.
  std::string transact(const TestNode& node, const std::string& body) const {
    HttpAnswer response;
    EXPECT_TRUE(eventually([&] {
      return (response = ask(node, "POST", "/v1/kv", body, body)).status == 200;
    })) << response.body;
    return response.body;
  }
  // Asks the running nodes in turn until `last` has come, and returns the items up to it.
  std::vector<std::string> watchUntil(const std::string& last) {
    std::vector<std::string> items;
    EXPECT_TRUE(eventually([&] {
      const std::vector<TestNode*> nodes = cluster_.running();
      const HttpAnswer response =
          ask(*nodes[++turn_ % nodes.size()], "GET", "/v1/watch?prefix=app/&wait=1s&cursor=" + cursor_);
      if (response.status != 200) return false;
      const auto page = Poco::JSON::Parser().parse(response.body).extract<Poco::JSON::Object::Ptr>();
      cursor_ = page->getValue<std::string>("cursor");
      for (const auto& change : *page->getArray("changes")) {
        const auto& item = change.extract<Poco::JSON::Object::Ptr>();
        items.push_back(item->has("expired") ? "expired" : item->getValue<std::string>("change"));
        for (const char* field : {"key", "value"})
          if (item->has(field)) items.back() += " " + item->getValue<std::string>(field);
      }
      return !items.empty() && items.back() == last;
    }));
    return items;
  }
  void command(const std::vector<std::string>& words) const {
    std::vector<std::string> line{cliPath()};
    line.insert(line.end(), words.begin(), words.end());
    const Finished done = runToEnd(line, 30s);
    ASSERT_EQ(done.exitCode, 0) << done.output;
  }

  TestCluster cluster_;
  std::string token_, cursor_;
  std::size_t turn_ = 0;
};

TEST_F(WatchedValues, MissNothingAndEndNoEarlierWhenTheLeaderIsKilled) {
  cluster_.startThree();
  TestNode& follower = cluster_.follower();
  const auto newToken = [&](const std::string& name, const std::string& rule) {
    const HttpAnswer made = follower.send({"PUT", "/v1/tokens/" + name, R"({"rules":[")" + rule + R"("]})"});
    return Poco::JSON::Parser().parse(made.body).extract<Poco::JSON::Object::Ptr>()->getValue<std::string>(
        "token");
  };
  TestNode& leader = cluster_.leader();
  const std::string app = newToken("app", "values:app/=write");
  token_ = newToken("root", "admin=write");
  ASSERT_EQ(ask(follower, "POST", "/v1/access/close").status, 200);
  token_ = app;

  transact(follower, R"({"then":[{"put":"app/n","value":"0"}]})");
  EXPECT_THAT(watchUntil("synced"), testing::ElementsAre("reset", "present app/n 0", "synced"));
  const Clock::time_point sent = Clock::now();
  const std::string first =
      R"({"then":[{"get":"app/n"},{"put":"app/n","value":"1"},{"put":"app/lease","value":"x","ttl":"3s"}]})";
  const std::string results = transact(leader, first);
  leader.kill9();
  EXPECT_EQ(transact(follower, first), results);
  EXPECT_THAT(watchUntil("expired app/lease"),
              testing::ElementsAre("set app/n 1", "set app/lease x", "expired app/lease"));
  EXPECT_GE(Clock::now() - sent, 3s);

  transact(follower, R"({"then":[{"put":"app/n","value":"2"}]})");
  transact(follower, R"({"then":[{"put":"app/n","value":"3"}]})");
  leader.start();
  transact(follower, R"({"then":[{"delete_prefix":"app/"}]})");
  EXPECT_THAT(watchUntil("deleted app/n"),
              testing::ElementsAre("set app/n 2", "set app/n 3", "deleted app/n"));
}

TEST_F(WatchedValues, BeginAgainAfterARestoreWhichKeepsTtls) {
  TestNode& node = cluster_.addStarted();
  transact(node, R"({"then":[{"put":"app/a","value":"saved"},{"put":"app/lease","value":"x","ttl":"1h"}]})");
  const std::string file = cluster_.folder() / "copy";
  command({"--address", node.address(), "snapshot", "save", file});
  transact(node, R"({"then":[{"put":"app/a","value":"lost"}]})");
  watchUntil("synced");
  node.kill9();
  node.loseData();
  command({"snapshot", "restore", file, node.dataDir(), node.id(), "sqlite", consensusUnderTest()});
  node.start();
  EXPECT_THAT(watchUntil("synced"),
              testing::ElementsAre("reset", "present app/a saved", "present app/lease x", "synced"));
  EXPECT_EQ(ask(node, "GET", "/v1/kv/app/lease").headers["x-clusterkit-ttl"], "1h");

  transact(node, R"({"then":[{"put":"app/lease","value":"y","ttl":"1s"}]})");
  node.kill9();
  node.start();
  EXPECT_TRUE(eventually([&] { return ask(node, "GET", "/v1/kv/app/lease").status == 404; }))
      << "after a restart";
}

}  // namespace
}  // namespace clusterkit::test
