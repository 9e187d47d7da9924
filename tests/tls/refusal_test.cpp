// Ends that do not want each other, and what they say of it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tls/two_ends.hpp"

namespace clusterkit::tls::test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using What = Failure::What;

class TlsRefusal : public testing::Test {
 protected:
  std::shared_ptr<const Context> server(const TestAuthority::Wish& wish = {.commonName = "server"}) const {
    return Context::forServer(filesOf(authority_.issue("server", wish)), ClientCertificates::None);
  }
  std::shared_ptr<const Context> askingServer(ClientCertificates clients) const {
    return Context::forServer(filesOf(authority_.issue("server"), authority_.file()), clients);
  }
  std::shared_ptr<const Context> client(const Certificate& own = {}) const {
    return Context::forClient(filesOf(own, authority_.file()));
  }
  // What the client hears, at the latest with the first answer.
  static Failure failureOf(TwoEnds& ends) {
    (void)ends.shakeHands();
    (void)read(ends.client);
    return ends.client.failure();
  }

  TestAuthority authority_;
};

TEST_F(TlsRefusal, NamesAnUnknownAuthorityAndWhatToDo) {
  const TestAuthority other("Another authority");
  TwoEnds ends(server(), Context::forClient({.authorities = other.file()}));
  EXPECT_THAT(failureOf(ends).text, AllOf(HasSubstr("signed by Test authority"), HasSubstr(other.file())));
  TwoEnds bySystem(server(), Context::forClient({}));
  EXPECT_THAT(failureOf(bySystem).text, HasSubstr("name a PEM file with it as 'authorities'"));
}

TEST_F(TlsRefusal, ListsTheHostsOfACertificateForOthers) {
  TwoEnds ends(server({.commonName = "n1", .hosts = "DNS:n1.example,IP:10.0.0.1,IP:::1"}), client(),
               "127.0.0.1");
  EXPECT_EQ(failureOf(ends).text, "its certificate is for n1.example, 10.0.0.1, ::1, and not for 127.0.0.1");
  TwoEnds byName(server({.commonName = "n1", .hosts = "DNS:*.example"}), client(), "n1.elsewhere");
  EXPECT_THAT(failureOf(byName).text, HasSubstr("*.example, and not for n1.elsewhere"));
}

TEST_F(TlsRefusal, TalksToAnAddressThatTheCertificateHas) {
  TwoEnds ends(server({.commonName = "n1", .hosts = "IP:::1"}), client(), "::1");
  EXPECT_TRUE(ends.shakeHands()) << ends.client.failure().text;
}

TEST_F(TlsRefusal, SaysWhenACertificateHasExpired) {
  TwoEnds ends(server({.commonName = "old", .beginsIn = -7200, .endsIn = -3600}), client());
  EXPECT_THAT(failureOf(ends).text, HasSubstr("has expired on 20"));
}

TEST_F(TlsRefusal, KnowsAServerWithoutTls) {
  TwoEnds ends(server(), client());
  (void)ends.client.shakeHands();
  ASSERT_GT(::send(ends.sockets.server(), "HTTP/1.1 400 Bad Request\r\n\r\n", 28, 0), 0);
  (void)ends.client.shakeHands();
  EXPECT_EQ(ends.client.failure().what, What::NoTls);
  EXPECT_EQ(ends.client.failure().text, "it speaks no TLS there");
}

TEST_F(TlsRefusal, ServersLearnTheNameOfAClient) {
  TwoEnds ends(askingServer(ClientCertificates::Required), client(authority_.issue("billing")));
  ASSERT_TRUE(ends.shakeHands()) << ends.client.failure().text;
  EXPECT_EQ(ends.server.client().name, "billing");
  const TestAuthority::Wish nameless{.hosts = "IP:10.0.0.1,email:ops@example.org,DNS:late.example"};
  TwoEnds other(askingServer(ClientCertificates::Optional), client(authority_.issue("nameless", nameless)));
  ASSERT_TRUE(other.shakeHands());
  EXPECT_EQ(other.server.client().name, "ops@example.org");
}

TEST_F(TlsRefusal, AClientWithoutACertificateIsAdvisedToShowOne) {
  TwoEnds optional(askingServer(ClientCertificates::Optional), client());
  EXPECT_TRUE(optional.shakeHands());
  EXPECT_EQ(optional.server.client().name, "");
  TwoEnds required(askingServer(ClientCertificates::Required), client());
  const Failure failure = failureOf(required);
  EXPECT_EQ(failure.what, What::Refused);
  EXPECT_THAT(failure.text, HasSubstr("wants to see a certificate"));
}

TEST_F(TlsRefusal, ACertificateOfAStrangerOrWithoutAUsableNameIsRefused) {
  const TestAuthority other("Another authority");
  TwoEnds ends(askingServer(ClientCertificates::Optional), client(other.issue("stranger")));
  EXPECT_THAT(failureOf(ends).text, HasSubstr("does not know the CA"));
  for (const std::string& name :
       {std::string("two\nlines"), std::string("escape\x1b[2J"), std::string("\u0085")}) {
    const Certificate odd = authority_.issue("odd", {.commonName = name, .hosts = ""});
    TwoEnds next(askingServer(ClientCertificates::Optional), client(odd));
    EXPECT_EQ(failureOf(next).what, What::Refused) << name;
  }
}

// A hello as TLS 1.1 writes it: no library here speaks that any more.
TEST_F(TlsRefusal, OldVersionsGetAnAlert) {
  const std::string body =
      std::string("\x03\x02", 2) + std::string(32, 'r') + std::string("\0\0\x02\xc0\x13\x01\0", 7);
  const auto size = [](std::size_t n) { return std::string{'\0', static_cast<char>(n)}; };
  const std::string message = std::string("\x01\0", 2) + size(body.size()) + body;
  const std::string hello = "\x16\x03\x01" + size(message.size()) + message;
  SocketPair sockets;
  Stream end(server(), sockets.server(), hello);
  (void)read(end);
  std::string response(64, '\0');
  response.resize(static_cast<std::size_t>(::recv(sockets.client(), response.data(), response.size(), 0)));
  ASSERT_EQ(response.size(), 7U);
  EXPECT_EQ(response[0], 21);  // an alert
  EXPECT_EQ(response[6], 70);  // protocol_version
}

}  // namespace
}  // namespace clusterkit::tls::test
