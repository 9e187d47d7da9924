// etcd is away or full.
#include <signal.h>

#include "e2e/etcd/on_etcd.hpp"

namespace clusterkit::test {
namespace {

using EtcdOutage = OnEtcd;

TEST_F(EtcdOutage, LeavesLookupsAndLocalReadsAndCondemnsNobody) {
  cluster_.startThree();
  ASSERT_TRUE(writes(node(2), "key", "before"));
  const auto owners = node(2).owners();
  const auto expectServesWhatItHas = [&](const TestNode& asked) {
    EXPECT_TRUE(eventually([&] { return asked.get("/v1/kv/key?consistency=local").body == "before"; }));
    EXPECT_EQ(asked.get("/v1/lookup?key=user:1&consistency=local").status, 200);
    EXPECT_EQ(asked.owners(), owners);
  };

  etcd_.process(1).freeze();
  EXPECT_TRUE(shows(node(2), "unreachable"));
  EXPECT_THAT(engine(node(2), "message"), HasSubstr("etcd at " + etcd_.address(1)));
  expectServesWhatItHas(node(2));

  etcd_.process(1).kill9();
  EXPECT_TRUE(eventually([&] { return engine(node(2), "message").find("start etcd") != std::string::npos; }));
  expectStoppedBy(node(2), "unreachable", "start etcd");
  const Finished check = command(node(2), {"check"});
  EXPECT_EQ(check.exitCode, 1);
  EXPECT_THAT(check.output,
              testing::AllOf(HasSubstr("etcd at " + etcd_.address(1)), testing::Not(HasSubstr("vote"))));

  etcd_.start(1);
  EXPECT_TRUE(writes(node(2), "other", "after"));
  EXPECT_THAT(node(2).get("/v1/events?since=0").body,
              testing::AllOf(HasSubstr("node_join"), testing::Not(HasSubstr("node_leave"))));
  expectServesWhatItHas(node(3));
}

TEST_F(EtcdOutage, ANodeStartsWithoutEtcdServesWhatItHadAndStopsCleanly) {
  TestNode& only = startOne();
  EXPECT_EQ(only.stop(), 0);
  etcd_.process(1).freeze();
  only.start();
  EXPECT_TRUE(eventually([&] { return only.get("/v1/kv/key?consistency=local").body == "first"; }));
  EXPECT_EQ(only.stop(), 0);
}

class EtcdOfThree : public OnEtcd {
 protected:
  EtcdOfThree() : OnEtcd({.members = std::vector<EtcdServers::Place>(3)}) {}
};

TEST_F(EtcdOfThree, WithoutItsMajorityIsNamedWhileDnsContinuesAndStreamsEnd) {
  const std::string dnsPort = std::to_string(freePort());
  TestNode& only =
      cluster_.addStarted({{"dns.listen", "127.0.0.1:" + dnsPort}, {"service.web.address", "127.0.0.9:80"}});
  ASSERT_TRUE(writes(only, "key", "first"));
  const auto resolves = [&] {
    return runToEnd({"/usr/bin/dig", "+short", "-p", dnsPort, "@127.0.0.1", "web.service.consul"}).output ==
           "127.0.0.9\n";
  };
  ASSERT_TRUE(eventually(resolves));
  const std::filesystem::path heard = cluster_.folder() / "stream";
  const Process stream({{"/usr/bin/curl", "-sN", "--noproxy", "*", "-H", "Accept: text/event-stream",
                         only.address() + "/v1/events?since=0"},
                        heard,
                        {}});
  const auto hears = [&](const std::string& text) {
    return eventually([&] { return readFile(heard).find(text) != std::string::npos; });
  };
  ASSERT_TRUE(hears("node_join"));

  etcd_.process(2).kill9();
  etcd_.process(3).kill9();
  expectStoppedBy(only, "no_quorum", "majority");
  EXPECT_TRUE(hears(R"("reason":"no_leader")"));
  EXPECT_THAT(only.get("/readyz").body, HasSubstr("wait for etcd"));
  EXPECT_TRUE(resolves());

  etcd_.start(2);
  EXPECT_TRUE(writes(only, "after-the-outage", "value"));
  EXPECT_TRUE(eventually([&] { return only.get("/readyz").status == 200; }));
}

class EtcdQuota : public OnEtcd {
 protected:
  // The node is told a quarter of the quota, so the warning comes long before etcd is full.
  EtcdQuota() : OnEtcd({.flags = {"--quota-backend-bytes=8388608"}}, {{"consensus.quota", "2MiB"}}) {}
};

TEST_F(EtcdQuota, IsWarnedOfThenRefusesWritesUntilTheOperatorMakesRoom) {
  TestNode& only = startOne();
  const std::string chunk(100'000, 'x');
  const auto fillBy = [&](int count) {
    for (int i = 0; i < count; ++i) etcd_.control({"put", "/other", chunk});
  };
  EXPECT_TRUE(eventually([&] { return only.log().find("value_quota_too_large") != std::string::npos; }));
  fillBy(20);
  EXPECT_TRUE(shows(only, "nearly_full"));
  EXPECT_TRUE(writes(only, "key", "nearly"));

  fillBy(30);  // the history of another user of this etcd
  ASSERT_TRUE(
      eventually([&] { return only.put("large", chunk).body.find("no_space") != std::string::npos; }));
  expectStoppedBy(only, "full", "alarm disarm");
  EXPECT_THAT(only.put("key", "refused").body,
              testing::AllOf(HasSubstr("no_space"), HasSubstr("not_applied")));

  const std::string status = etcd_.control({"endpoint", "status", "--write-out=fields"});
  const std::string label = "\"Revision\" : ";
  etcd_.control({"compact", "--physical",
                 std::to_string(std::stoull(status.substr(status.find(label) + label.size())))});
  etcd_.control({"defrag"});
  etcd_.control({"alarm", "disarm"});
  EXPECT_TRUE(eventually([&] { return only.value("key") == "nearly"; }));
  EXPECT_TRUE(writes(only, "key", "again"));
}

}  // namespace
}  // namespace clusterkit::test
