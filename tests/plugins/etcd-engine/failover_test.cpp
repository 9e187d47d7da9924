// Members of etcd that die, freeze, lose their majority or go back in time.
#include <signal.h>

#include "etcd/endpoints.hpp"
#include "etcd/faults.hpp"
#include "plugins/etcd-engine/engine_under_test.hpp"

namespace clusterkit::etcd {
namespace {

TEST(EtcdFailover, GoesOnAtAnotherMemberAndNamesTheOneThatFailed) {
  EtcdServers etcd({.members = std::vector<EtcdServers::Place>(3)});
  EngineUnderTest engine(etcd, v3::Settings{});
  engine.watch({"a/", "a0"});
  EXPECT_TRUE(engine.until([&] { return engine->state().copies == 2; }));

  etcd.process(1).freeze();
  EXPECT_TRUE(engine.writesAgain("a/frozen"));
  EXPECT_TRUE(
      engine.until([&] { return engine.get("a/frozen").outcome == Outcome::Done && engine.watches > 1; }));
  EXPECT_THAT(engine->state().problem, HasSubstr("etcd at " + etcd.address(1)));
  etcd.process(1).signal(SIGCONT);
  EXPECT_TRUE(engine.until([&] { return engine->state().problem.empty(); }));

  etcd.process(2).kill9();
  EXPECT_TRUE(engine.until([&] {
    engine.put("a/dead", "seen");
    return !engine.seen.empty() && engine.seen.back() == "a/dead=seen";
  }));

  etcd.process(3).kill9();
  const std::string noLeader = "etcd at " + etcd.address(1) + " has no leader";
  EXPECT_TRUE(engine.until([&] { return engine.get("a/key").text.starts_with(noLeader); }));
  const Response refused = engine.put("a/key", "never");
  EXPECT_EQ(refused.outcome, Outcome::NotDone);
  EXPECT_TRUE(refused.noQuorum);
}

TEST(EtcdFailover, SaysNotDoneOnlyOfAWriteThatWasNotSent) {
  EtcdServers etcd;
  EngineUnderTest engine(etcd, v3::Settings{});
  EXPECT_TRUE(engine.writesAgain("key"));
  etcd.process(1).freeze();
  const Response silent = engine.put("key", "perhaps");
  EXPECT_EQ(silent.outcome, Outcome::Unknown);
  EXPECT_THAT(silent.text, HasSubstr("does not respond"));

  etcd.process(1).kill9();
  EXPECT_TRUE(test::eventually([&] { return engine.get("key").text.find("refused") != std::string::npos; }));
  const Response refused = engine.put("key", "never");
  EXPECT_EQ(refused.outcome, Outcome::NotDone);
  EXPECT_THAT(refused.text, HasSubstr("etcd at " + etcd.address(1) + " is not reachable"));
  etcd.start(1);
  EXPECT_TRUE(engine.writesAgain("key"));
}

TEST(EtcdFailover, BelievesAnOlderTermWhenEtcdIsPutBackFromABackup) {
  EtcdServers etcd;
  EngineUnderTest engine(etcd);
  engine.put("a/key", "saved");
  etcd.saveBackup();
  engine.put("a/key", "lost");
  etcd.process(1).kill9();
  etcd.start(1);  // in a later term
  engine.watch({"a/", "a0"});
  etcd.restoreBackup();
  EXPECT_TRUE(engine.until([&] { return engine.watches > 1; }));
  EXPECT_EQ(engine.get("a/key").records.at(0).at(0).value, "saved");
  EXPECT_EQ(engine->state().problem, "");
}

TEST(EtcdFailover, ReportsEndpointsOfTwoClusters) {
  EtcdServers one, other;
  EngineUnderTest engine({one.address(1), other.address(1)});
  EXPECT_TRUE(engine.until([&] { return !engine->state().problem.empty(); }));
  EXPECT_THAT(engine->state().problem, HasSubstr("are different clusters"));
}

TEST(EtcdFailover, DoesNotBlameTlsForAConnectionThatTakesTooLong) {
  const auto faultOf = [](const std::string& cause) {
    return v3::faultOf(
        {v3::RpcCode::Unavailable, "failed to connect to all addresses; last error: " + cause, {}});
  };
  EXPECT_EQ(faultOf("UNKNOWN: tcp handshaker shutdown"), v3::Fault::NoConnection);
  EXPECT_EQ(faultOf("UNKNOWN: Handshake timed out"), v3::Fault::NoConnection);
  EXPECT_EQ(faultOf("UNKNOWN: Ssl handshake failed"), v3::Fault::Handshake);
}

TEST(EtcdFailover, DoubtsAMemberWithAnOlderTermOrOfAnotherCluster) {
  const v3::Header before{.cluster = 7, .term = 5};
  EXPECT_TRUE(v3::isStale({.cluster = 7, .term = 4}, before));
  EXPECT_TRUE(v3::isStale({.cluster = 8, .term = 9}, before));
  EXPECT_FALSE(v3::isStale({.cluster = 7, .term = 5}, before));
  EXPECT_FALSE(v3::isStale({.cluster = 7, .term = 1}, {}));
}

}  // namespace
}  // namespace clusterkit::etcd
