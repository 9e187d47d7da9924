// One name for all members, etcd's gRPC proxy, and settings that change.
#include "etcd/dial_target.hpp"
#include "net/lookup.hpp"
#include "plugins/etcd-engine/engine_under_test.hpp"
#include "support/name_service.hpp"

namespace clusterkit::etcd {
namespace {

bool seesAWrite(EngineUnderTest& engine) {
  return engine.until([&] {
    engine.put("a/key", "seen");
    return !engine.seen.empty() && engine.seen.back() == "a/key=seen";
  });
}

TEST(EtcdDeployment, FailsOverToAnotherAddressOfOneName) {
  const std::uint16_t port = test::freePort();
  EtcdServers etcd({.members = {{"127.0.0.1", {}, port}, {"127.0.0.2", {}, port}, {"127.0.0.3", {}, port}}});
  test::setAddresses("localhost", {"127.0.0.1", "127.0.0.2", "127.0.0.3"});
  EngineUnderTest engine({"localhost:" + std::to_string(port)}, v3::Settings{});
  engine.watch({"a/", "a0"});
  etcd.process(1).freeze();
  EXPECT_TRUE(seesAWrite(engine));
}

TEST(EtcdDeployment, DialsBothAddressFamilies) {
  EXPECT_EQ(v3::rotatedTarget({net::lookUp({"::1", 1}).at(0), net::lookUp({"127.0.0.1", 1}).at(0)}, 3),
            "ipv6:[::1]:1,[::ffff:127.0.0.1]:1");
}

TEST(EtcdDeployment, RenewsLeasesBehindTheProxy) {
  const EtcdServers etcd;
  const test::TempDir directory;
  const std::string address = "127.0.0.1:" + std::to_string(test::freePort());
  const test::Process proxy({{std::string(CLUSTERKIT_SOURCE_DIR) + "/scripts/etcd", "etcd", "grpc-proxy",
                              "start", "--endpoints=" + etcd.address(1), "--listen-addr=" + address,
                              "--advertise-client-url=" + address, "--data-dir=" + directory.path().string()},
                             directory.path() / "log",
                             {}});
  EngineUnderTest engine({address});
  ASSERT_TRUE(engine.writesAgain("key"));
  const LeaseId lease = engine.grant(30s).lease;
  for (int i = 0; i < 3; ++i) EXPECT_EQ(engine.renew(lease).outcome, Outcome::Done);
  EXPECT_TRUE(engine.until([&] { return engine->state().copies > 0 && engine->state().problem.empty(); }));
  engine.revoke(lease);
  EXPECT_EQ(engine.renew(lease).outcome, Outcome::LeaseGone);
}

TEST(EtcdDeployment, AReloadMovesTheWatchAndAbortsNoWrite) {
  const EtcdServers former, next;
  EngineUnderTest engine(former);
  engine.watch({"a/", "a0"});
  std::optional<Outcome> open;
  engine->write({{}, {{"key", "value", 0}}, {}}, [&](const Response& response) { open = response.outcome; });
  EXPECT_THROW(engine->reload(withLongTimeout()), Error);
  engine->reload(v3::withEndpoints(withLongTimeout(), addressesOf(next)));
  EXPECT_TRUE(engine.until([&] { return open.has_value(); }));
  EXPECT_EQ(open, Outcome::Done);
  EXPECT_TRUE(seesAWrite(engine));
  EXPECT_THAT(next.control({"get", "a/key"}), HasSubstr("seen"));
}

}  // namespace
}  // namespace clusterkit::etcd
