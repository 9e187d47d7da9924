// The calls of an engine on one member of etcd, and what etcd refuses.
#include <signal.h>

#include <algorithm>
#include <cstdlib>

#include "plugins/etcd-engine/engine_under_test.hpp"

namespace clusterkit::etcd {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST(EtcdEngine, WritesOnlyWhenAllConditionsHoldAndReadsRanges) {
  EtcdServers etcd;
  EngineUnderTest engine(etcd);
  const std::string bytes("\0\xff", 2);
  const Transaction first{
      {{"a/head", std::nullopt}}, {{"a/head", "1"}, {"a/log/1", bytes}, {"a/log/2", ""}}, {}};
  EXPECT_EQ(engine.write(first).outcome, Outcome::Done);
  EXPECT_EQ(engine.write(first).outcome, Outcome::ConditionFailed);
  EXPECT_EQ(engine.write({{{"a/head", "1"}, {"a/none", ""}}, {{"a/head", "2"}}, {}}).outcome,
            Outcome::ConditionFailed);
  EXPECT_THAT(
      engine.read({{"a/head", ""}, {"a/none", ""}, {"a/log/", "a/log0"}, {"a/log/", "a/log0", 1}}).records,
      ElementsAre(ElementsAre(Record{"a/head", "1"}), IsEmpty(),
                  ElementsAre(Record{"a/log/1", bytes}, Record{"a/log/2", ""}),
                  ElementsAre(Record{"a/log/1", bytes})));
  EXPECT_EQ(engine.write({{{"a/head", "1"}, {"a/log/2", ""}}, {}, {{"a/log/", "a/log0"}}}).outcome,
            Outcome::Done);
  EXPECT_THAT(engine.read({{"a/", "a0"}}).records, ElementsAre(ElementsAre(Record{"a/head", "1"})));
}

TEST(EtcdEngine, WritesOnlyWhileTheRequiredKeyExists) {
  EtcdServers etcd;
  EngineUnderTest engine(etcd);
  const Transaction second{{}, {{"a/part/2", "two"}}, {}, "a/part/1"};
  EXPECT_EQ(engine.write(second).outcome, Outcome::ConditionFailed);
  for (const char* value : {"", "one"}) {
    ASSERT_EQ(engine.write({{}, {{"a/part/1", value}}, {}}).outcome, Outcome::Done);
    EXPECT_EQ(engine.write(second).outcome, Outcome::Done);
  }
  ASSERT_EQ(engine.write({{}, {}, {{"a/part/1", ""}}}).outcome, Outcome::Done);
  EXPECT_EQ(engine.write(second).outcome, Outcome::ConditionFailed);
}

TEST(EtcdEngine, ReportsAKeyThatIsDeletedWithItsLease) {
  EtcdServers etcd;
  EngineUnderTest engine(etcd);
  engine.watch({"a/", "a0"});
  const Response granted = engine.grant(600s);
  EXPECT_EQ(granted.ttl, 600s);
  EXPECT_EQ(engine.put("b/other", "x").outcome, Outcome::Done);
  EXPECT_EQ(engine.put("a/alive", "1", granted.lease).outcome, Outcome::Done);
  EXPECT_EQ(engine.renew(granted.lease).ttl, 600s);
  EXPECT_EQ(engine.revoke(granted.lease).outcome, Outcome::Done);
  EXPECT_TRUE(engine.until([&] { return engine.seen.size() == 2; }));
  EXPECT_THAT(engine.seen, ElementsAre("a/alive=1", "a/alive=(deleted)"));
  EXPECT_EQ(engine.renew(granted.lease).outcome, Outcome::LeaseGone);
  EXPECT_EQ(engine.revoke(granted.lease).outcome, Outcome::LeaseGone);
  EXPECT_EQ(engine.put("a/alive", "1", granted.lease).outcome, Outcome::LeaseGone);
}

TEST(EtcdEngine, TakesTransactionsUpToItsLimitAndReadsMoreThanThat) {
  EtcdServers etcd;
  EngineUnderTest engine(etcd);
  const std::size_t limit = engine->limits().transactionBytes;
  for (const char* key : {"1", "2", "3", "4"})
    EXPECT_EQ(engine.put(key, std::string(limit - 1, 'x')).outcome, Outcome::Done);
  EXPECT_EQ(engine.read({{"1", "5"}}).records.at(0).size(), 4u);
  for (const std::size_t size : {limit + 8192, 2 * limit}) {  // etcd refuses the first, its gRPC the second
    const Response refused = engine.put("5", std::string(size, 'x'));
    EXPECT_EQ(refused.outcome, Outcome::Denied);
    EXPECT_THAT(refused.text, HasSubstr("max_request"));
  }
}

TEST(EtcdEngine, ReportsThatEtcdIsFullUntilTheAlarmIsDisarmed) {
  EtcdServers etcd({.flags = {"--quota-backend-bytes=1048576"}});
  v3::Settings settings = withLongTimeout();
  settings.quota = 1u << 20;
  EngineUnderTest engine(etcd, settings);
  Response last;
  ASSERT_TRUE(test::eventually([&] {
    last = engine.put("key", std::string(200'000, 'x'));
    return last.outcome != Outcome::Done;
  }));
  EXPECT_EQ(last.outcome, Outcome::Full);
  EXPECT_THAT(last.text, testing::AllOf(HasSubstr(etcd.address(1)), HasSubstr("alarm disarm")));
  EXPECT_TRUE(engine.until([&] { return engine->state().full && engine->state().usedBytes > 800'000; }));
  EXPECT_EQ(engine->state().quotaBytes, 1u << 20);
  EXPECT_EQ(engine.grant(5s).outcome, Outcome::Full);
  EXPECT_EQ(engine.write({{}, {}, {{"key", ""}}}).outcome, Outcome::Done);
  etcd.control({"alarm", "disarm"});
  EXPECT_TRUE(engine.until([&] { return !engine->state().full; }));
}

TEST(EtcdEngine, CompactsOnlyWhenConfiguredTo) {
  EtcdServers etcd;
  v3::Settings settings = withLongTimeout();
  for (const bool compact : {false, true}) {
    settings.compact = compact;
    EngineUnderTest engine(etcd, settings);
    engine.put("key", "old");
    engine.put("key", "new");
    EXPECT_THAT(etcd.control({"get", "key", "--rev=2"}), HasSubstr("old"));
    engine->reclaim();
    EXPECT_EQ(engine.get("key").outcome, Outcome::Done);
    EXPECT_TRUE(
        engine.until([&] { return std::ranges::count(engine.host.logged(), "etcd_compacted") == compact; }));
  }
  EXPECT_THROW(etcd.control({"get", "key", "--rev=4"}), std::runtime_error);
}

TEST(EtcdEngine, StopsAtOnceAndInSilenceWhileEtcdIsFrozen) {
  EtcdServers etcd;
  EngineUnderTest engine(etcd);
  engine.watch({"a/", "a0"});
  etcd.process(1).freeze();
  engine->read({{"a/key", ""}}, [](const Response&) { ADD_FAILURE() << "a callback after stop()"; });
  engine->stop();
  while (engine.host.runDue()) {
  }
  EXPECT_EQ(engine.watches, 1);
}

TEST(EtcdEngine, TakesNoProxyFromTheEnvironment) {
  EtcdServers etcd;
  const std::string nobody = "http://127.0.0.1:" + std::to_string(test::freePort());
  ::setenv("grpc_proxy", nobody.c_str(), 1);
  ::setenv("no_grpc_proxy", "", 1);
  EXPECT_EQ(EngineUnderTest(etcd).put("key", "value").outcome, Outcome::Done);
  ::unsetenv("grpc_proxy");
  ::unsetenv("no_grpc_proxy");
}

}  // namespace
}  // namespace clusterkit::etcd
