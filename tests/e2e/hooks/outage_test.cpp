// Sinks whose receiver is down or refuses for a while.
#include <atomic>

#include "e2e/hooks/unruly_sink.hpp"
#include "receiver.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;

class ReceiverOutage : public UnrulySink {
 protected:
  Settings webhookSink() const {
    return {{"sink.x.plugin", "webhook"},      {"sink.x.url_file", write("url", receiver_.url("/s3cr3t"))},
            {"sink.x.events", "value_change"}, {"sink.x.batch", "50"},
            {"sink.x.backoff", "10ms"},        {"sink.x.max_backoff", "100ms"},
            {"events.retain", "100"}};
  }
  std::string write(const std::string& name, const std::string& content) const {
    const auto path = cluster_.folder() / name;
    std::ofstream(path) << content;
    std::filesystem::permissions(path, std::filesystem::perms::owner_all);
    return path;
  }
  // Writes the keys 0 to count - 1 in transactions of 100, and returns them as lines.
  static std::string putKeys(const TestNode& node, int count) {
    std::string keys;
    for (int key = 0; key < count;) {
      std::string puts;
      do {
        puts += R"(,{"value":"v","put":")" + std::to_string(key) + "\"}";
        keys += std::to_string(key) + "\n";
      } while (++key < count && key % 100 != 0);
      const HttpAnswer response = node.send({.method = "POST",
                                             .target = "/v1/kv",
                                             .body = "{\"then\":[" + puts.substr(1) + "]}",
                                             .headers = {{"Content-Type", "application/json"}}});
      EXPECT_EQ(response.status, 200) << response.body;
    }
    return keys;
  }
  void serve(webhook::Visitor& visitor) {
    while (auto request = visitor.read()) {
      const int status = request->headers["authorization"] == "expired" ? 401 : status_.load();
      const auto events = Poco::JSON::Parser().parse(request->body).extract<Poco::JSON::Array::Ptr>();
      for (unsigned i = 0; status == 200 && i < events->size(); ++i)
        std::ofstream(file_, std::ios::app) << text(events->getObject(i), "key") << '\n';
      visitor.send("HTTP/1.1 " + std::to_string(status) + " X\r\nContent-Length: 14\r\n\r\nnot at /s3cr3t");
    }
  }
  TestNode& running(const Settings& settings) {
    TestNode& node = cluster_.addStarted(settings);
    EXPECT_TRUE(eventually([&] { return node.ready() && field(node, "state") == "running"; })) << node.log();
    return node;
  }

  std::atomic<int> status_{200};
  webhook::Receiver receiver_{[this](webhook::Visitor& visitor) { serve(visitor); }};
};

TEST_F(ReceiverOutage, LosesNothingAcrossARestartWhileACredentialIsExpired) {
  TestNode& node =
      running(webhookSink() + Settings{{"sink.x.headers_file", write("headers", "Authorization: expired\n")},
                                       {"sink.x.isolation", "process"}});
  const std::string keys = putKeys(node, 500);
  ASSERT_TRUE(
      eventually([&] { return field(node, "last_error").ends_with("401 Unauthorized: not at /***"); }));
  ASSERT_TRUE(eventually([&] { return sink(node, "x")->has("backlog_bytes"); }));
  node.kill9();
  node.start();
  ASSERT_TRUE(becomes(node, "state", "running"));
  write("headers", "Authorization: renewed\n");
  EXPECT_TRUE(eventually([&] { return taken() == keys; })) << taken();
  EXPECT_TRUE(becomes(node, "backlog_bytes", "(missing)"));
  EXPECT_THAT(node.log(), testing::Not(HasSubstr("s3cr3t")));
}

TEST_F(ReceiverOutage, TheNextLeaderDeliversTheBacklog) {
  status_ = 503;
  const Settings settings = webhookSink() + Settings{{"sink.x.scope", "leader"}};
  running(settings);
  for (int i = 0; i < 2; ++i) cluster_.addStarted(settings);
  ASSERT_TRUE(eventually([&] { return cluster_.allActive(3) && cluster_.allVote(3); }));
  const std::string keys = putKeys(cluster_.leader(), 500);
  cluster_.leader().kill9();
  status_ = 200;
  EXPECT_TRUE(takes(keys)) << taken();
}

TEST_F(ReceiverOutage, AllDeadLettersAreSentAgain) {
  status_ = 400;
  const TestNode& node = running(webhookSink());
  const std::string keys = putKeys(node, 3);
  ASSERT_TRUE(becomes(node, "dead_letters_total", "3") && becomes(node, "lag", "0"));
  const std::vector<std::string> sendAll{cliPath(), "--address", node.address(), "sink",
                                         "send",    "x",         "--all"};
  const Finished refused = runToEnd(sendAll);
  EXPECT_EQ(refused.exitCode, 1);
  EXPECT_THAT(refused.output, HasSubstr("3 dead letters left"));
  status_ = 200;
  EXPECT_EQ(runToEnd(sendAll).exitCode, 0);
  EXPECT_EQ(taken(), keys);
  EXPECT_EQ(letters(node), "");
}

TEST_F(ReceiverOutage, AtTheStartDoesNotStopTheNode) {
  TestNode& node = add({{"sink.x.at", "outage"}, {"sink.x.max_backoff", "100ms"}});
  for (const std::string isolation : {"inline", "process"}) {
    std::filesystem::remove(file_);
    node.set("sink.x.isolation", isolation);
    node.start();
    ASSERT_TRUE(eventually([&] { return node.ready() && node.put(isolation, "v").status == 200; }))
        << node.log();
    EXPECT_THAT(command(node, "check").output, HasSubstr("connection refused"));
    write("taken", "");
    EXPECT_TRUE(takes(isolation));
    EXPECT_EQ(node.stop(), 0);
  }
}

TEST_F(ReceiverOutage, AStreamScriptRejectsOneEventOfABatch) {
  const std::string script = R"(#!/bin/sh
while read -r line; do
  seq=${line#*:}
  case $line in *'"key":"7"'*) echo "reject ${seq%%,*}" ;; *) echo "ok ${seq%%,*}" ;; esac >&3
done)";
  const TestNode& node = running({{"sink.x.plugin", "script"},
                                  {"sink.x.mode", "stream"},
                                  {"sink.x.batch", "50"},
                                  {"sink.x.command", write("hook", script)},
                                  {"sink.x.events", "value_change"}});
  putKeys(node, 100);
  EXPECT_TRUE(becomes(node, "delivered_total", "99"));
  EXPECT_THAT(letters(node), HasSubstr(R"("key":"7")"));
}

TEST_F(ReceiverOutage, AnEditedLuaFileIsReloadedAndGetsAFirstRun) {
  const auto edit = [this](const std::string& word) {
    return write("hook.lua", "function on_event(e) print('" + word + " '..e.type..' '..e.node_id) end");
  };
  const TestNode& node = running({{"sink.x.plugin", "script"},
                                  {"sink.x.mode", "lua"},
                                  {"sink.x.script", edit("old")},
                                  {"sink.x.events", "sink_start"}});
  EXPECT_TRUE(eventually([&] { return node.log().find("old sink_start node-1") != std::string::npos; }));
  edit("new");
  EXPECT_THAT(command(node, "reload").output, HasSubstr("sink.x.script"));
  EXPECT_TRUE(eventually([&] { return node.log().find("new sink_start node-1") != std::string::npos; }));
  EXPECT_THAT(command(node, "reload").output, testing::Not(HasSubstr("sink.x.script")));
}

TEST_F(ReceiverOutage, AnErrorInTheHeadersDoesNotShowThem) {
  const Finished checked =
      cluster_.add(webhookSink() + Settings{{"sink.x.headers", "Authorization: s3cr3t,,A: b"}}).checkConfig();
  EXPECT_THAT(checked.output,
              testing::AllOf(HasSubstr("headers: has an empty"), testing::Not(HasSubstr("s3cr3t"))));
}

}  // namespace
}  // namespace clusterkit::test
