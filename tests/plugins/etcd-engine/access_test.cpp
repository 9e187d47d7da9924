// Passwords and certificates.
#include <algorithm>
#include <filesystem>

#include "plugins/etcd-engine/engine_under_test.hpp"
#include "support/test_authority.hpp"

namespace clusterkit::etcd {
namespace {

v3::Settings loginOf(const std::string& user, const std::string& password) {
  v3::Settings settings = withLongTimeout();
  settings.user = user;
  settings.password = password;
  return settings;
}

void expectDenied(const Response& response, const std::string& text) {
  EXPECT_EQ(response.outcome, Outcome::Denied) << response.text;
  EXPECT_THAT(response.text, HasSubstr(text));
}

TEST(EtcdAccess, NeedsRightsOnThePrefixOnlyAndSaysWhatIsMissing) {
  EtcdServers etcd({.flags = {"--bcrypt-cost=4"}});
  EngineUnderTest engine(etcd, loginOf("nodes", "sesame"));
  EXPECT_EQ(engine.put("/a/key", "before there is a login").outcome, Outcome::Done);
  EXPECT_THAT(engine.host.logged(), testing::Contains("etcd_login_unused"));
  etcd.enableLogin("nodes", "sesame", "/a");
  EXPECT_EQ(engine.put("/a/key", "value", engine.grant(600s).lease).outcome, Outcome::Done);
  engine.watch({"/a/", "/a0"});
  expectDenied(engine.get("/b/key"), "denies the user 'nodes'");
  expectDenied(EngineUnderTest(etcd).get("/a/key"), "set [consensus] user and password");

  EngineUnderTest wrong(etcd, loginOf("nodes", "barley"));
  for (int attempt = 0; attempt < 2; ++attempt) {
    const Response refused = wrong.put("/a/key", "value");
    expectDenied(refused, "etcd at " + etcd.address(1) + " refuses the password");
    EXPECT_THAT(refused.text, testing::Not(HasSubstr("barley")));
  }
}

TEST(EtcdAccess, LogsInAgainWhenEtcdHasForgottenTheToken) {
  EtcdServers etcd({.flags = {"--bcrypt-cost=4"}});
  etcd.enableLogin("nodes", "sesame", "/a");
  EngineUnderTest engine(etcd, loginOf("nodes", "sesame"));
  engine.watch({"/a/", "/a0"});
  // The tokens of a user end with it.
  etcd.control({"user", "delete", "nodes"});
  etcd.control({"user", "add", "nodes:sesame"});
  etcd.control({"user", "grant-role", "nodes", "nodes"});
  EXPECT_EQ(engine.put("/a/key", "value").outcome, Outcome::Done);
  EXPECT_TRUE(engine.until([&] { return !engine.seen.empty(); }));
}

TEST(EtcdAccess, LogsInAgainWhenTheRightsOfASignedTokenAreOld) {
  const test::TempDir directory;
  const std::string key = directory.write("key", "what etcd signs its tokens with");
  EtcdServers etcd({.flags = {"--bcrypt-cost=4", "--auth-token=jwt,sign-method=HS256,priv-key=" + key}});
  etcd.enableLogin("nodes", "sesame", "/a");
  EngineUnderTest engine(etcd, loginOf("nodes", "sesame"));
  EXPECT_EQ(engine.put("/a/key", "first").outcome, Outcome::Done);
  etcd.control({"role", "add", "one"});
  EXPECT_EQ(engine.put("/a/key", "second").outcome, Outcome::Done);
  etcd.control({"role", "add", "another"});
  EXPECT_EQ(engine.get("/a/key").outcome, Outcome::Done);
}

class EtcdTls : public testing::Test {
 protected:
  static v3::Settings withFiles(const test::Certificate& own, const std::string& authorities) {
    v3::Settings settings = withLongTimeout();
    settings.files = {own.certificate, own.key, authorities};
    return settings;
  }

  test::TestAuthority authority_, stranger_{"Another authority"};
  test::Certificate server_ = authority_.issue("root");
  EtcdServers etcd_{{.flags = {"--bcrypt-cost=4"},
                     .certificate = server_.certificate,
                     .key = server_.key,
                     .authorities = authority_.file()}};
};

TEST_F(EtcdTls, LogsInByTheNameInItsCertificate) {
  etcd_.enableLogin("nodes", "not used", "/a");
  EngineUnderTest engine(etcd_, withFiles(authority_.issue("nodes"), authority_.file()));
  EXPECT_EQ(engine.put("/a/key", "value").outcome, Outcome::Done);
  expectDenied(engine.put("/b/key", "value"), "permission");
}

TEST_F(EtcdTls, NamesTlsWhenOneSideDoesNotTrustTheOther) {
  testing::internal::CaptureStderr();
  const test::Certificate own = authority_.issue("nodes");
  expectDenied(EngineUnderTest(etcd_, withFiles(own, stranger_.file())).get("key"), "tls_authorities");
  EXPECT_THAT(EngineUnderTest(etcd_, withFiles({}, authority_.file())).get("key").text,
              HasSubstr("tls_certificate"));
  EXPECT_THAT(EngineUnderTest(etcd_).get("key").text, HasSubstr("https://"));
  EXPECT_EQ(testing::internal::GetCapturedStderr(), "");
}

TEST_F(EtcdTls, ExpectsTheConfiguredServerName) {
  v3::Settings settings = withFiles(authority_.issue("nodes"), authority_.file());
  settings.serverName = "etcd.example";
  expectDenied(EngineUnderTest(etcd_, settings).get("key"), "etcd.example");
  settings.serverName = "localhost";
  EXPECT_EQ(EngineUnderTest(etcd_, settings).get("key").outcome, Outcome::Done);
}

TEST_F(EtcdTls, TakesUpFilesThatChange) {
  const test::Certificate own = stranger_.issue("nodes"), good = authority_.issue("nodes");
  EngineUnderTest engine(etcd_, withFiles(own, authority_.file()));
  EXPECT_NE(engine.get("key").outcome, Outcome::Done);
  std::filesystem::rename(good.key, own.key);
  EXPECT_TRUE(engine.until(
      [&] { return std::ranges::count(engine.host.logged(), "etcd_certificates_refused") > 0; }));
  std::filesystem::rename(good.certificate, own.certificate);
  EXPECT_TRUE(engine.writesAgain("key"));
}

}  // namespace
}  // namespace clusterkit::etcd
