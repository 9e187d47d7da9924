// Tests what is specific to TLS. CLUSTERKIT_TEST_HTTP_TLS runs all other server tests over TLS as well.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <deque>
#include <filesystem>
#include <thread>
#include <vector>

#include "http/client/http_client.hpp"
#include "http/support/raw_client.hpp"
#include "http/support/test_server.hpp"
#include "http/support/test_tls.hpp"
#include "support/eventually.hpp"

namespace clusterkit::http::test {
namespace {

using clusterkit::test::eventually;
using testing::HasSubstr;
using namespace std::chrono_literals;

ServerOptions withTls(tls::ClientCertificates clients = tls::ClientCertificates::None) {
  ServerOptions options;
  options.tls = testTls(clients);
  return options;
}

std::shared_ptr<const ClientAccess> trusting(Scheme scheme = Scheme::Tls) {
  return std::make_shared<const ClientAccess>(
      ClientAccess{.scheme = scheme, .authorities = testAuthority().file()});
}

HttpClient clientOf(const TestServer& server, std::shared_ptr<const ClientAccess> access,
                    const std::string& scheme = "") {
  return HttpClient(scheme + "127.0.0.1:" + std::to_string(server.port()), {}, nullptr, std::move(access));
}

std::string errorOf(HttpClient client) {
  try {
    return "answered " + std::to_string(client.get("/hello").status);
  } catch (const ClientError& error) {
    EXPECT_EQ(error.reached(), ClientError::Reached::No);
    return error.what();
  }
}

class HttpTls : public testing::Test {
 protected:
  // Sockets without a word of their own.
  void SetUp() override {
    if (allByTls()) GTEST_SKIP() << "these choose themselves who speaks TLS";
  }
};

TEST_F(HttpTls, TheClientSpeaksToTheServer) {
  TestServer server(withTls());
  HttpClient client = clientOf(server, trusting());
  const std::string large(900'000, 'v');
  EXPECT_EQ(client.put("/store/a", large).status, 200);
  EXPECT_EQ(server.handler().stored().at("a"), large);
  EXPECT_EQ(client.get("/big").body.size(), kBigBytes);
  EXPECT_EQ(client.get("/hello").body, "hello");
  EXPECT_EQ(server.server().stats().accepted, 1U) << "the connection is kept";
  EXPECT_EQ(clientOf(server, trusting(Scheme::Plain), "https://").get("/hello").status, 200);
}

TEST_F(HttpTls, APlainRequestIsAdvisedToUseTls) {
  TestServer server(withTls());
  const RawResponse refused = exchange(server.port(), get("/hello"));
  EXPECT_EQ(refused.status, 400);
  EXPECT_THAT(refused.body, HasSubstr("this port speaks TLS; use https://"));
  EXPECT_TRUE(server.handler().seen().empty());
  ServerOptions both = withTls();
  both.alsoPlain = true;
  server.server().limit(both);
  EXPECT_TRUE(eventually([&] { return exchange(server.port(), get("/hello")).status == 200; }));
  EXPECT_EQ(clientOf(server, trusting()).get("/hello").status, 200);
}

TEST_F(HttpTls, APlainConnectionEndsWithItsNextRequestOnceTlsIsRequired) {
  ServerOptions both = withTls();
  both.alsoPlain = true;
  TestServer server(both);
  RawClient client(server.port());
  client.send(get("/hello"));
  ASSERT_TRUE(client.receive());
  both.alsoPlain = false;
  server.server().limit(both);
  ASSERT_TRUE(eventually([&] { return exchange(server.port(), get("/hello")).status == 400; }));
  client.send(get("/hello"));
  EXPECT_EQ(client.receive().value_or(RawResponse()).header("Connection"), "close");
}

TEST_F(HttpTls, AClientOfTlsLearnsThatAPortHasNone) {
  TestServer plain;
  EXPECT_THAT(errorOf(clientOf(plain, trusting())), HasSubstr(": it speaks no TLS there"));
  EXPECT_EQ(clientOf(plain, trusting(Scheme::TlsOrPlain)).get("/hello").status, 200);
  EXPECT_THAT(errorOf(clientOf(plain, trusting(Scheme::TlsOrPlain), "https://")), HasSubstr("no TLS"));
}

TEST_F(HttpTls, NobodyFallsBackToPlainBecauseACertificateIsWrong) {
  TestServer server(withTls());
  const auto strict = std::make_shared<const ClientAccess>(ClientAccess{.scheme = Scheme::TlsOrPlain});
  EXPECT_THAT(errorOf(clientOf(server, strict)), HasSubstr("signed by Test authority"));
}

TEST_F(HttpTls, TheNameInAClientsCertificateReachesTheHandler) {
  TestServer server(withTls(tls::ClientCertificates::Required));
  const clusterkit::test::Certificate own = testAuthority().issue("billing");
  const auto access = std::make_shared<const ClientAccess>(ClientAccess{.scheme = Scheme::Tls,
                                                                        .authorities = testAuthority().file(),
                                                                        .certificate = own.certificate,
                                                                        .key = own.key});
  EXPECT_EQ(clientOf(server, access).get("/whoami").body, "billing");
  EXPECT_THAT(errorOf(clientOf(server, trusting())), HasSubstr("it wants to see a certificate"));
}

TEST_F(HttpTls, AHandshakeThatStopsIsCutOffAtTheDeadlineOfARequest) {
  ServerOptions options = withTls();
  options.requestTimeout = 1s;
  TestServer server(options);
  RawClient slow(server.port());
  slow.send(std::string("\x16\x03\x01\x02\x00", 5));
  EXPECT_TRUE(slow.endsWithin(5s));
  EXPECT_EQ(server.server().stats().timeouts, 1U);
}

TEST_F(HttpTls, AHandshakeThatStopsMakesRoomForOthersAfterAWhile) {
  ServerOptions options = withTls();
  options.maxConnections = 2;
  TestServer server(options);
  std::deque<RawClient> halfOpen;
  for (int i = 0; i < 2; ++i) halfOpen.emplace_back(server.port()).send("\x16");
  const auto served = [&] {
    RawClient client(server.port());
    client.speakTls(trustingClient());
    return client.send(get("/hello")) && client.receive().value_or(RawResponse{}).status == 200;
  };
  EXPECT_TRUE(eventually(served, 10s));
}

TEST_F(HttpTls, ManyHandshakesAtOnceAreAllServed) {
  TestServer server(withTls());
  std::atomic<int> served = 0;
  std::vector<std::thread> clients;
  for (int i = 0; i < 32; ++i)
    clients.emplace_back([&] { served += errorOf(clientOf(server, trusting())) == "answered 200" ? 1 : 0; });
  for (std::thread& client : clients) client.join();
  EXPECT_EQ(served, 32);
}

TEST_F(HttpTls, ACertificateIsExchangedWhileConnectionsStayOpen) {
  const clusterkit::test::TestAuthority before("Before"), after("After");
  clusterkit::test::Certificate own = before.issue("own");
  ServerOptions options;
  options.tls = std::make_shared<tls::ServerContext>(tls::Files{own.certificate, own.key},
                                                     tls::ClientCertificates::None, [](const auto&) {});
  TestServer server(options);
  const auto trust = [](const clusterkit::test::TestAuthority& authority) {
    return std::make_shared<const ClientAccess>(
        ClientAccess{.scheme = Scheme::Tls, .authorities = authority.file()});
  };
  HttpClient open = clientOf(server, trust(before));
  EXPECT_EQ(open.get("/hello").status, 200);
  const clusterkit::test::Certificate next = after.issue("own");
  std::filesystem::rename(next.key, own.key);
  std::filesystem::rename(next.certificate, own.certificate);
  EXPECT_TRUE(eventually([&] { return errorOf(clientOf(server, trust(after))) == "answered 200"; }));
  EXPECT_EQ(open.get("/hello").status, 200);
  EXPECT_THAT(errorOf(clientOf(server, trust(before))), HasSubstr("signed by After"));
}

}  // namespace
}  // namespace clusterkit::http::test
