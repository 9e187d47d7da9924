// More of the table of stories: transactions, watches and times to live, and a node behind a proxy.
#include <gmock/gmock.h>

#include "clients/lost_responses.hpp"
#include "clients/shared_cluster.hpp"

namespace clusterkit::test {
namespace {

using Poco::JSON::Object;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

std::string setBy(DriverProcess& client, const std::string& key, const std::string& value) {
  return versionOf(client.ask(R"({"do":"set","key":")" + key + R"(","value":")" + value + "\"}"));
}

// "version_conflict, not_applied at 1"
std::string failedCondition(const Object::Ptr& response) {
  return refusal(response) + " at " + response->optValue<std::string>("condition", "none");
}

std::string changeText(const std::string& kind, const std::string& key, const std::string& value,
                       const std::string& version) {
  const std::string data = kind == "deleted" ? "" : R"(,"value":")" + value + "\"";
  return R"({"change":")" + kind + R"(","key":")" + key + "\"" + data + R"(,"version":)" + version + "}";
}

class PathProxy {
 public:
  std::string url() const { return "HTTP://127.0.0.1:" + port_ + "/team/clusterkit/"; }
  void start(const TestNode& node) {
    const auto log = directory_.path() / "log";
    process_ = std::make_unique<Process>(
        Process::Command{{"/usr/bin/python3", CLUSTERKIT_SOURCE_DIR "/tests/clients/path_proxy.py", port_,
                          "/team/clusterkit", node.address()},
                         log,
                         {}});
    ASSERT_TRUE(eventually([&] { return readFile(log).starts_with("listening"); })) << readFile(log);
  }

 private:
  const std::string port_ = std::to_string(freePort());
  TempDir directory_;
  std::unique_ptr<Process> process_;
};

TEST_P(Clients, ChangesSeveralValuesTogetherOrNotAtAll) {
  const auto client = clientOfAll();
  const std::string from = setBy(*client, "bank/from", "100"), kept = setBy(*client, "bank/kept", "é");
  setBy(*client, "bank/old", "x");
  setBy(*client, "bank/tmp/1", "x");
  setBy(*client, "bank/tmp/2", "x");
  const std::string move =
      R"({"do":"transact","if":[{"key":"bank/kept","exists":true},{"key":"bank/from","version":)" + from +
      R"(},{"key":"bank/to","exists":false}],"then":[{"put":"bank/from","value":"90"},{"put":"bank/to","value":""},)"
      R"({"delete":"bank/old"},{"delete_prefix":"bank/tmp/"},{"get":"bank/kept"},{"get":"bank/old"},{"get":"bank/to"}]})";
  const Object::Ptr done = client->ask(move);
  const std::string index = done->optValue<std::string>("index", "none");
  EXPECT_EQ(text(done), R"({"index":)" + index + R"(,"results":[{"version":)" + index + R"(},{"version":)" +
                            index + R"(},{"deleted":1},{"deleted":2},{"value":"é","version":)" + kept +
                            R"(},{"value":null,"version":0},{"value":"","version":)" + index + "}]}");

  setBy(*client, "bank/old", "again");
  EXPECT_EQ(failedCondition(client->ask(move)), "version_conflict, not_applied at 1");
  EXPECT_RESPONSE(client, R"({"do":"values","prefix":"bank/"})",
                  R"({"values":{"bank/from":"90","bank/kept":"é","bank/old":"again","bank/to":""}})");
  EXPECT_RESPONSE(client, R"({"do":"delete_prefix","prefix":"bank/"})", R"({"deleted":4})");
  EXPECT_RESPONSE(client, R"({"do":"delete_prefix","prefix":"bank/"})", R"({"deleted":0})");
  EXPECT_RESPONSE(client, R"({"do":"values","prefix":"bank/"})", R"({"values":{}})");
}

TEST_P(Clients, FencesATransactionByALock) {
  const auto client = clientOfAll();
  const auto index =
      client->ask(R"({"do":"lock","key":"fence","wait_ms":50000})")->getValue<std::string>("lock");
  const std::string write =
      R"({"do":"transact","if":[{"key":"nothing","version":0},{"lock":"fence","lock_index":)" + index +
      R"(}],"then":[{"put":"fenced","value":"x"}]})";
  EXPECT_THAT(text(client->ask(write)), HasSubstr("results"));
  EXPECT_RESPONSE(client, R"({"do":"release"})", R"({"ok":true})");
  EXPECT_EQ(failedCondition(client->ask(write)), "fenced, not_applied at 1");
}

TEST_P(Clients, GetsTheFirstResultsWhenTheResponseToATransactionIsLost) {
  const LostResponses between(cluster().node(1).address());
  const auto unlucky = [&] { return clientOf({between.address(), cluster().node(2).address()}); };
  // Made anew, each request would meet what its first attempt has done.
  const Object::Ptr done = unlucky()->ask(R"({"do":"transact","if":[{"key":"lost/a","version":0}],)"
                                          R"("then":[{"get":"lost/a"},{"put":"lost/a","value":"x"}]})");
  EXPECT_THAT(text(done), HasSubstr(R"("results":[{"value":null,"version":0},{"version":)"));
  EXPECT_RESPONSE(unlucky(), R"({"do":"delete_prefix","prefix":"lost/"})", R"({"deleted":1})");
}

TEST_P(Clients, ReadsAllPagesOfTheValuesBelowAPrefix) {
  const auto client = clientOfAll();
  constexpr int kEach = 120, kTransactions = 9;  // a page has 1000
  for (int i = 0; i < kTransactions; ++i) {
    std::string puts;
    for (int n = i * kEach; n < (i + 1) * kEach; ++n)
      puts += R"(,{"put":"pages/a b+)" + std::to_string(n) + R"(","value":"v)" + std::to_string(n) + "\"}";
    ASSERT_THAT(text(client->ask(R"({"do":"transact","then":[)" + puts.substr(1) + "]}")),
                HasSubstr("results"));
  }
  const Object::Ptr values = client->ask(R"({"do":"values","prefix":"pages/a b+"})")->getObject("values");
  ASSERT_FALSE(values.isNull());
  EXPECT_EQ(values->size(), std::size_t{kEach * kTransactions});
  for (const auto& [key, value] : *values) ASSERT_EQ(value.toString(), "v" + key.substr(10));
  EXPECT_RESPONSE(client, R"({"do":"delete_prefix","prefix":"pages/a b+"})", R"({"deleted":1080})");
}

TEST_P(Clients, WatchesAKeyUntilItsTimeToLiveIsOver) {
  const auto client = clientOfAll();
  EXPECT_RESPONSE(client, R"({"do":"watch","key":"brief"})", R"({"ok":true})");
  EXPECT_RESPONSE(client, kNextChange, R"({"change":"reset"})");
  EXPECT_RESPONSE(client, kNextChange, R"({"change":"synced"})");
  setBy(*client, "briefer", "another key");
  const std::string version =
      versionOf(client->ask(R"({"do":"set","key":"brief","value":"x","ttl_ms":1000})"));
  EXPECT_RESPONSE(client, kNextChange, changeText("set", "brief", "x", version));
  EXPECT_THAT(text(client->ask(kNextChange)),
              HasSubstr(R"({"change":"deleted","expired":true,"key":"brief")"));
  EXPECT_RESPONSE(client, R"({"do":"get","key":"brief"})", R"({"value":null})");
  EXPECT_RESPONSE(client, R"({"do":"change","wait_ms":0})", R"({"change":null})");
  client->ask(R"({"do":"transact","then":[{"put":"brief","value":"x","ttl_ms":60000}]})");
  const auto listed = cluster().node(1).get("/v1/kv?prefix=brief").body;
  EXPECT_THAT(listed, HasSubstr(R"("ttl":"1m")"));
  EXPECT_RESPONSE(client, R"({"do":"delete_prefix","prefix":"brief"})", R"({"deleted":2})");
}

TEST_P(Clients, WatchesAPrefixWithoutAGapWhenItsNodeIsKilled) {
  TestNode& dying = cluster().follower();
  const auto watcher = clientBeginningWith(dying), writer = clientBeginningWith(dying);
  const std::string first = setBy(*writer, "seen/a", "1");
  EXPECT_RESPONSE(watcher, R"({"do":"watch","prefix":"seen/"})", R"({"ok":true})");
  EXPECT_RESPONSE(watcher, kNextChange, R"({"change":"reset"})");
  EXPECT_RESPONSE(watcher, kNextChange, changeText("present", "seen/a", "1", first));
  EXPECT_RESPONSE(watcher, kNextChange, R"({"change":"synced"})");

  watcher->send(kNextChange);
  dying.kill9();
  const Object::Ptr done =
      writer->ask(R"({"do":"transact","then":[{"put":"unseen","value":"x"},{"put":"seen/b","value":"2"}]})");
  EXPECT_EQ(text(watcher->answer()),
            changeText("set", "seen/b", "2", done->optValue<std::string>("index", "none")));
  const std::string second = setBy(*writer, "seen/a", "3");
  EXPECT_RESPONSE(watcher, kNextChange, changeText("set", "seen/a", "3", second));
  EXPECT_RESPONSE(writer, R"({"do":"delete_prefix","prefix":"seen/"})", R"({"deleted":2})");
  for (const std::string key : {"seen/a", "seen/b"})
    EXPECT_THAT(text(watcher->ask(kNextChange)), HasSubstr(R"({"change":"deleted","key":")" + key));
  dying.start();
  EXPECT_TRUE(eventually([&] { return dying.ready(); }));
}

TEST_P(Clients, WaitsForALockUntilItsNodeAppearsBelowThePathOfAProxy) {
  PathProxy proxy;
  const std::string hurried = R"(,"timeout_ms":500)";
  const auto waiter = connected(GetParam(), {proxy.url()}, hurried),
             other = connected(GetParam(), {proxy.url()}, hurried);
  waiter->send(R"({"do":"lock","key":"patient/)" + GetParam().name + R"(","wait_ms":55000})");
  for (int i = 0; i < 2; ++i)  // so the timeout of the waiter's calls is over, too
    EXPECT_EQ(refusal(other->ask(R"({"do":"get","key":"k"})")), "unreachable, n/a");
  proxy.start(cluster().node(1));
  EXPECT_GT(waiter->answer()->optValue<std::uint64_t>("lock", 0), 0U);

  const auto client = clientOf({proxy.url()});
  const std::string version = setBy(*client, "behind/a b", "x");
  EXPECT_RESPONSE(client, R"({"do":"values","prefix":"behind/"})", R"({"values":{"behind/a b":"x"}})");
  EXPECT_TRUE(client->ask(R"({"do":"owners","key":"k"})")->has("primary"));
  EXPECT_RESPONSE(client, R"({"do":"watch","prefix":"behind/"})", R"({"ok":true})");
  EXPECT_RESPONSE(client, kNextChange, R"({"change":"reset"})");
  EXPECT_RESPONSE(client, kNextChange, changeText("present", "behind/a b", "x", version));
  const Finished command = runToEnd({cliPath(), "--address", proxy.url(), "kv", "get", "behind/a b"});
  EXPECT_EQ(command.exitCode, 0) << command.output;
  waiter->ask(R"({"do":"release"})");
}

TEST_P(Clients, HitsItsKeyBehindAProxyThatNormalizesPaths) {
  PathProxy proxy;
  proxy.start(cluster().node(1));
  const auto client = clientOf({proxy.url()}), direct = clientOfAll();
  EXPECT_EQ(refusal(client->ask(R"({"do":"set","key":"../../../app","value":"x"})")), "invalid, not_applied");
  EXPECT_THAT(text(client->ask(R"({"do":"get","key":"a//../../../.."})")), HasSubstr("elsewhere"));
  for (const std::string key :
       {"/registry/pods", "url/https://a.example/", "users/../admin", "..", "../nodes/node-1", "a%2Fb?"}) {
    const std::string version = setBy(*client, key, "x"), named = R"(","key":")" + key + "\"}";
    for (DriverProcess* reader : {client.get(), direct.get()})
      EXPECT_EQ(versionOf(reader->ask(R"({"do":"get)" + named)), version) << key;
    EXPECT_RESPONSE(client, R"({"do":"delete)" + named, R"({"deleted":true})");
  }
}

TEST_P(Clients, MarksTheEndOfEachTransactionAndResumesThere) {
  const auto client = clientOfAll();
  const auto next = [&](const std::string& expected) {
    EXPECT_THAT(text(client->ask(kNextChange)), HasSubstr(expected));
    return client->ask(R"({"do":"cursor"})")->getValue<std::string>("cursor");
  };
  const auto watchFrom = [&](const std::string& cursor) {
    EXPECT_RESPONSE(client, R"({"do":"watch","prefix":"cache/","cursor":")" + cursor + "\"}",
                    R"({"ok":true})");
  };
  setBy(*client, "cache/a", "1");
  watchFrom("");
  EXPECT_EQ(next("reset"), "");
  EXPECT_EQ(next("present"), "");
  const std::string synced = next("synced");
  client->ask(
      R"({"do":"transact","then":[{"delete":"cache/a"},{"put":"cache/b","value":"2"},{"put":"cachet","value":"x"}]})");
  setBy(*client, "cache/c", "3");
  watchFrom(synced);  // Both transactions now come in one response.
  EXPECT_EQ(next(R"("deleted","key":"cache/a")"), "");
  watchFrom(next("cache/b"));
  EXPECT_NE(next(R"("set","key":"cache/c")"), "");
  EXPECT_RESPONSE(client, R"({"do":"delete_prefix","prefix":"cache"})", R"({"deleted":3})");
}

TEST_P(Clients, DeletesEphemeralKeysWithTheirSession) {
  const auto owner = clientOfAll(), other = clientOfAll();
  const std::string keep = R"({"do":"keep","key":"online/a","value":"1"})",
                    list = R"({"do":"values","prefix":"online/"})";
  const auto end = [&](DriverProcess& client) {
    client.ask(R"({"do":"end_session"})");
    return eventually([&] { return text(client.ask(list)) == R"({"values":{}})"; });
  };
  versionOf(owner->ask(keep));
  versionOf(owner->ask(R"({"do":"keep","key":"online/b","value":"2"})"));
  versionOf(owner->ask(R"({"do":"keep","key":"online/b","value":"3"})"));
  EXPECT_RESPONSE(other, list, R"({"values":{"online/a":"1","online/b":"3"}})");
  EXPECT_EQ(refusal(other->ask(keep)), "locked, not_applied");
  EXPECT_TRUE(end(*owner));
  versionOf(other->ask(keep));
  EXPECT_TRUE(end(*other));
}

TEST_P(Clients, SendsATransactionWhoseEscapesWouldExceedTheBodyLimit) {
  // Under a sanitizer, a body of this size takes longer than an attempt may by default.
  const auto client = connected(GetParam(), {cluster().node(1).address()}, R"(,"timeout_ms":50000)");
  std::string escaped;
  for (int i = 0; i < 720'000; ++i) escaped += "\\u0001";
  EXPECT_THAT(text(client->ask(R"({"do":"transact","then":[{"put":"bitmap","value":")" + escaped +
                               R"("},{"delete":"bitmap"}]})")),
              HasSubstr(R"({"deleted":1})"));
}

// No event tells of that release, and the new events have lower numbers than those that the waiter has seen.
TEST_P(Clients, GetsTheLockThatItWaitsForWhenTheClusterIsBootstrappedAgain) {
  TestCluster lonely;
  TestNode& node = lonely.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); })) << node.log();
  const auto holder = clientOf({node.address()}),
             waiter = connected(GetParam(), {node.address()}, R"(,"cluster_id":"any")");
  const std::string lock = R"({"do":"lock","key":"job","wait_ms":600000})";
  ASSERT_GT(holder->ask(lock)->optValue<std::uint64_t>("lock", 0), 0U);
  waiter->send(lock);
  ASSERT_TRUE(eventually([&] {
    const auto sessions = node.json("/v1/sessions")->getArray("sessions");
    return !sessions.isNull() && sessions->size() == 2;
  }));
  for (int i = 0; i < 20; ++i) setBy(*holder, "k", std::to_string(i));
  node.kill9();
  node.loseData();
  node.start();
  EXPECT_GT(waiter->answer()->optValue<std::uint64_t>("lock", 0), 0U);
}

TEST_P(Clients, SaysWhatIsWrongWithAnAddressWithoutShowingASecret) {
  DriverProcess driver(GetParam().command, GetParam().environment);
  const auto connect = [&](const std::string& address) {
    return driver.ask(R"({"do":"connect","addresses":[")" + address + "\"]}");
  };
  const std::map<std::string, std::string> refused = {
      {"https://ann:secret@localhost/a", "user"}, {"http://localhost/a?token=secret", "query"},
      {"http://localhost:1#top", "fragment"},     {"localhost", "localhost"},
      {"localhost:1/path", "localhost:1/path"},   {"ftp://localhost:1", "ftp"},
      {"http://localhost:65536", "65536"}};
  for (const auto& [address, word] : refused)
    EXPECT_THAT(connect(address)->optValue<std::string>("message", ""),
                AllOf(HasSubstr(word), Not(HasSubstr("secret"))))
        << address;
  for (const std::string address :
       {"http://localhost", "HTTPS://localhost/a/b/", "[::1]:8080", "http://[::1]/a", "::1:8080",
        "https://::1:8080/a", "[fe80::1%lo]:8080", ":8080", "http://localhost:"})
    EXPECT_EQ(text(connect(address)), R"({"ok":true})") << address;
}

}  // namespace
}  // namespace clusterkit::test
