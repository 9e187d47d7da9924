#include "events/retried_sink.hpp"

#include <future>

#include "hook_sink_fixture.hpp"
#include "host/instance/plugin_instance.hpp"
#include "runtime/thread_loop.hpp"

namespace clusterkit::test {
namespace {

TEST(RetriedSinks, StartOnceTheirServerIsBackButNotWithInvalidOptions) {
  LineLog log({LogFormat::Text, LogLevel::Error, "/dev/null", {}});
  RunningLoop loop;
  SinkRules rules;
  rules.delivery.backoff = 1ms;
  Status refusal = Status::Invalid;
  int attempts = 0;
  const auto make = [&]() -> std::unique_ptr<SinkPort> {
    if (++attempts < 5) throw PluginError({"sink", "db", "audit"}, "create", refusal, "connection refused");
    return std::make_unique<FakePort>();
  };
  EXPECT_THROW(RetriedSink(loop.loop(), log, rules, make), PluginError);

  refusal = Status::Unavailable;
  RetriedSink sink(loop.loop(), log, rules, make);
  EXPECT_THAT(sink.startError(), testing::HasSubstr("connection refused"));
  std::promise<void> ready;
  sink.onChange([&] {
    if (sink.ready()) ready.set_value();
  });
  loop.call([&] { sink.start(); });
  EXPECT_EQ(ready.get_future().wait_for(60s), std::future_status::ready);
  loop.stop();
  EXPECT_EQ(attempts, 5);
  EXPECT_EQ(sink.startError(), "");
}

}  // namespace
}  // namespace clusterkit::test
