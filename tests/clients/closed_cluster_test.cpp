// Tests every client library with a token and over TLS, against a cluster with authentication enabled.
#include <gmock/gmock.h>

#include "clients/languages.hpp"
#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class ClosedCluster : public testing::TestWithParam<Language> {
 protected:
  // One node for all stories of a run. It speaks TLS, and without it to the fixtures of the tests.
  static void SetUpTestSuite() {
    directory_ = std::make_unique<TempDir>();
    const Finished made = runToEnd(
        {cliPath(), "new", "certificates", directory_->path().string(), "node-1", "--client", "ann"});
    ASSERT_EQ(made.exitCode, 0) << made.output;
    cluster_ = std::make_unique<TestCluster>(Settings{{"http.tls_certificate", file("node-1.pem")},
                                                      {"http.tls_key", file("node-1.key")},
                                                      {"http.tls_authorities", file("authority.pem")},
                                                      {"http.tls_clients", "optional"},
                                                      {"http.also_plain", "true"}});
    const TestNode& node = cluster_->addStarted();
    ASSERT_TRUE(eventually([&] { return node.ready(); })) << node.log();
    admin_ = newToken("admin", "admin=write");
    writer_ = newToken("writer", "values:app/=write");
    newToken("certificate:ann", "values:app/=write");
    const HttpRequest close{"POST", "/v1/access/close", "", {{"Authorization", "Bearer " + admin_}}};
    ASSERT_EQ(node.send(close).status, 200);
  }
  static void TearDownTestSuite() {
    cluster_.reset();
    directory_.reset();
  }

  static std::string newToken(const std::string& name, const std::string& rule) {
    const HttpAnswer response = cluster_->node(1).send({"PUT",
                                                        "/v1/tokens/" + name,
                                                        R"({"rules":[")" + rule + "\"]}",
                                                        {{"Content-Type", "application/json"}}});
    EXPECT_EQ(response.status / 100, 2) << response.body;
    const std::size_t begin = response.body.find("\"ck.");
    return begin == std::string::npos
               ? ""
               : response.body.substr(begin + 1, response.body.find('"', begin + 1) - begin - 1);
  }

  static std::string file(const std::string& name) { return (directory_->path() / name).string(); }
  // `"name":"value"`, as further fields of a request.
  static std::string field(const std::string& name, const std::string& value) {
    return ",\"" + name + "\":\"" + value + "\"";
  }
  static std::string authority() { return field("authorities", file("authority.pem")); }
  std::unique_ptr<DriverProcess> client(const std::string& access) const {
    return connected(GetParam(), {"https://" + cluster_->node(1).address()}, access);
  }
  static std::string set(DriverProcess& client, const std::string& key) {
    return refusal(client.ask(R"({"do":"set","value":"v","key":")" + key + "\"}"));
  }

  inline static std::unique_ptr<TempDir> directory_;
  inline static std::unique_ptr<TestCluster> cluster_;
  inline static std::string admin_, writer_;
};

INSTANTIATE_TEST_SUITE_P(Languages, ClosedCluster, testing::ValuesIn(kLanguages), nameOfLanguage);

TEST_P(ClosedCluster, LetsATokenDoWhatItsRulesSay) {
  const auto writer = client(authority() + field("token", writer_));
  EXPECT_THAT(set(*writer, "app/k"), HasSubstr("version"));
  EXPECT_EQ(set(*writer, "other/k"), "forbidden, not_applied");
  EXPECT_EQ(set(*client(authority()), "app/k"), "unauthorized, not_applied");
  EXPECT_EQ(set(*client(authority() + field("token", "ck.writer.wrong")), "app/k"),
            "unauthorized, not_applied");
}

TEST_P(ClosedCluster, KnowsAClientByItsCertificate) {
  const std::string ann = field("certificate", file("ann.pem")) + field("key", file("ann.key"));
  EXPECT_THAT(set(*client(authority() + ann), "app/k"), HasSubstr("version"));
}

TEST_P(ClosedCluster, TakesTheTokenThatTheFileHasNow) {
  directory_->write("token", "ck.writer.old");
  const auto writer = client(authority() + field("token_file", file("token")));
  EXPECT_EQ(set(*writer, "app/k"), "unauthorized, not_applied");
  directory_->write("token", writer_);
  EXPECT_THAT(set(*writer, "app/k"), HasSubstr("version"));
}

TEST_P(ClosedCluster, TakesATokenAsPeopleSaveIt) {
  const std::string mark = "\xEF\xBB\xBF";
  directory_->write("saved", writer_);
  const auto writer = client(authority() + field("token_file", file("saved")));
  for (const std::string& saved :
       {writer_ + "\n", mark + writer_ + "\r\n", "\n\t " + writer_ + " \r\n\r\n"}) {
    directory_->write("saved", saved);
    EXPECT_THAT(set(*writer, "app/k"), HasSubstr("version"));
  }
  const auto fromVariable = client(authority() + field("token", mark + writer_ + "\\r\\n"));
  EXPECT_THAT(set(*fromVariable, "app/k"), HasSubstr("version"));
}

TEST_P(ClosedCluster, NamesATokenFileThatHasNoTokenWithoutShowingIt) {
  DriverProcess driver(GetParam().command, GetParam().environment);
  for (const std::string saved :
       {"", "\r\n", "ck.secret two", "ck.secret\nck.secret\n", "ck.secret\xC2\xA0", "\xFF\xFEsecret"}) {
    directory_->write("no-token", saved);
    const auto response = driver.ask(R"({"do":"connect","addresses":["127.0.0.1:1"])" +
                                     field("token_file", file("no-token")) + "}");
    EXPECT_TRUE(response->has("error")) << saved;
    EXPECT_THAT(response->optValue<std::string>("message", ""),
                AllOf(HasSubstr(saved.starts_with('\xFF') ? "no-token is in UTF-16" : "no-token"),
                      Not(HasSubstr("secret"))));
  }
}

// The cluster's authority, signed by a company's root that the client does not know.
TEST_P(ClosedCluster, TrustsAnIntermediateAuthority) {
  const Finished root = runToEnd({"/usr/bin/openssl", "req", "-x509", "-nodes", "-newkey", "ec", "-pkeyopt",
                                  "ec_paramgen_curve:P-256", "-subj", "/CN=root", "-out", file("root.pem"),
                                  "-keyout", file("root.key")});
  ASSERT_EQ(root.exitCode, 0) << root.output;
  const Finished signing =
      runToEnd({"/usr/bin/openssl", "x509", "-in", file("authority.pem"), "-CA", file("root.pem"), "-CAkey",
                file("root.key"), "-out", file("intermediate.pem")});
  ASSERT_EQ(signing.exitCode, 0) << signing.output;
  const auto writer = client(field("authorities", file("intermediate.pem")) + field("token", writer_));
  EXPECT_THAT(set(*writer, "app/k"), HasSubstr("version"));
}

TEST_P(ClosedCluster, HearsThatAValueIsTooLargeWhileItIsStillSendingIt) {
  const auto writer = client(authority() + field("token", writer_));
  const std::string request =
      R"({"do":"set","key":"app/large")" + field("value", std::string(20 << 20, 'x')) + "}";
  EXPECT_EQ(refusal(writer->ask(request)), "too_large, not_applied");
  EXPECT_THAT(set(*writer, "app/k"), HasSubstr("version"));
}

TEST_P(ClosedCluster, WatchesWithTheRuleForThePrefixAlone) {
  const auto watcher = client(authority() + field("token", writer_));
  EXPECT_EQ(text(watcher->ask(R"({"do":"watch","prefix":"app/"})")), R"({"ok":true})");
  EXPECT_EQ(text(watcher->ask(R"({"do":"change","wait_ms":50000})")), R"({"change":"reset"})");
  auto response = watcher->ask(R"({"do":"watch","prefix":"other/"})");
  if (!response->has("error"))
    response = watcher->ask(R"({"do":"change","wait_ms":50000})");  // it may ask only now
  EXPECT_EQ(refusal(response), "forbidden, n/a");
}

TEST_P(ClosedCluster, GetsNoRequestFromAClientThatDoesNotTrustIt) {
  EXPECT_EQ(set(*client(field("token", writer_) + R"(,"timeout_ms":500)"), "app/k"),
            "unreachable, not_applied");
}

}  // namespace
}  // namespace clusterkit::test
