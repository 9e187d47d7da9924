// Options and passwords.
#include <csignal>

#include "e2e/etcd/on_etcd.hpp"

namespace clusterkit::test {
namespace {

using EtcdSetup = OnEtcd;

TEST_F(EtcdSetup, CheckConfigWritesNothingToEtcd) {
  const Finished checked = cluster_.add().checkConfig();
  EXPECT_EQ(checked.exitCode, 0) << checked.output;
  EXPECT_THAT(etcd_.control({"endpoint", "status", "--write-out=fields"}), HasSubstr("\"Revision\" : 1\n"));
  EXPECT_THAT(etcd_.control({"lease", "list"}), HasSubstr("found 0 leases"));
}

TEST_F(EtcdSetup, RefusesWrongOptionsInOneLine) {
  const std::string at = etcd_.address(1), missing = (cluster_.folder() / "missing.pem").string();
  const std::vector<std::pair<Settings, std::string>> cases = {
      {{{"consensus.endpoints", ""}}, "endpoints: not set"},
      {{{"transport.max_message", "1MiB"}}, "raise transport.max_message"},
      {{{"consensus.endpoints", "ftp://" + at}}, "endpoints: 'ftp://"},
      {{{"consensus.endpoints", at + "/v3"}}, "allowed: a client address"},
      {{{"consensus.endpoints", "127.0.0.1:70000"}}, "allowed: a client address"},
      {{{"consensus.endpoints", at + ",http://" + at}}, "is given twice"},
      {{{"consensus.endpoints", "http://me:sesame@" + at}}, "has an '@'"},
      {{{"consensus.tls_authorities", missing}}, "has no TLS"},
      {{{"consensus.endpoints", at}, {"consensus.tls_authorities", missing}}, "tls_authorities: " + missing},
      {{{"consensus.tls_key", missing}}, "tls_certificate: not set"},
      {{{"consensus.password", "sesame"}}, "user: not set"},
      {{{"consensus.prefix", "/"}}, "prefix: '/'"},
      {{{"consensus.lease", "2500ms"}}, "whole seconds"},
  };
  for (const auto& [settings, text] : cases) {
    const Finished checked = TestCluster(etcd_.nodeSettings()).add(settings).checkConfig();
    EXPECT_NE(checked.exitCode, 0) << text;
    EXPECT_THAT(checked.output, testing::AllOf(HasSubstr(text), testing::Not(HasSubstr("sesame"))));
    EXPECT_EQ(checked.output.find('\n'), checked.output.size() - 1) << checked.output;
  }
}

TEST(EtcdMove, IsRefusedByTheCheckWithoutEtcdAndByRecover) {
  TestCluster cluster;
  TestNode& node = cluster.addStarted();
  ASSERT_TRUE(eventually([&] { return node.put("key", "value").status == 200; }));
  EXPECT_EQ(node.stop(), 0);
  node.set("plugins.consensus", "etcd");
  node.set("consensus.endpoints", "127.0.0.1:" + std::to_string(freePort()));
  EXPECT_THAT(node.checkConfig().output, HasSubstr("plugins.consensus = etcd: "));
  const Finished recovery =
      runToEnd({cliPath(), "recover", "--config", (cluster.folder() / (node.id() + ".ini")).string()});
  EXPECT_EQ(recovery.exitCode, 1);
  EXPECT_THAT(recovery.output, HasSubstr("docs/plugins/etcd.md"));
}

struct SigningKey {
  TempDir folder;
  std::string file = folder.write("key", "what etcd signs its tokens with");
};

class EtcdLogin : private SigningKey, public OnEtcd {
 protected:
  EtcdLogin()
      : OnEtcd({.flags = {"--bcrypt-cost=4", "--auth-token=jwt,sign-method=HS256,ttl=2s,priv-key=" + file}},
               {{"consensus.user", "nodes"}, {"log.level", "debug"}}) {
    etcd_.enableLogin("nodes", "sesame", "/clusterkit");
  }
  std::string fileWith(const std::string& password) const {
    return folder.write("password", password + "\n");
  }
  double logins() const {
    return etcd_.metric(1, R"(grpc_server_handled_total{grpc_code="OK",grpc_method="Authenticate",)"
                           R"(grpc_service="etcdserverpb.Auth",grpc_type="unary"})");
  }
};

TEST_F(EtcdLogin, NamesAWrongPasswordAndOutlivesItsTokensWithTheRightOne) {
  TestNode& only = cluster_.addStarted({{"consensus.password_file", fileWith("barley")}});
  expectStoppedBy(only, "denied", "user and password");

  fileWith("sesame");
  only.process().signal(SIGHUP);
  ASSERT_TRUE(writes(only, "key", "first"));
  const double before = logins();
  EXPECT_TRUE(eventually([&] { return writes(only, "key", "later") && logins() >= before + 2; }));
  EXPECT_EQ(only.stop(), 0);
  EXPECT_THAT(only.log(), testing::Not(testing::AnyOf(HasSubstr("sesame"), HasSubstr("barley"))));
}

}  // namespace
}  // namespace clusterkit::test
