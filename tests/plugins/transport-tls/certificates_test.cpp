// Who is heard as which member.
#include <fstream>

#include "credentials.hpp"
#include "tls_network.hpp"

namespace clusterkit::tls_transport {
namespace {

class TlsCertificates : public TlsNetwork {
 protected:
  std::string refusalOf(const Options& options) {
    try {
      net.make(1, options);
    } catch (const std::runtime_error& error) {
      return error.what();
    }
    return "(accepted)";
  }
};

TEST_F(TlsCertificates, AnotherCertificateOfTheSameAuthorityDoesNotSpeakAsAMember) {
  Node &a = net.start(1), &b = net.start(2);
  net.connect({&a, &b});
  Node& other = net.start(2, with(net.authority().issue("other")));
  other.setPeers({a.asPeer()});
  for (std::uint32_t lane = 0; lane < CK_LANE_COUNT; ++lane) ASSERT_EQ(other.send(1, "I am 2", lane), CK_OK);
  ASSERT_TRUE(until([&] { return a.stats().dropped == CK_LANE_COUNT; }));
  EXPECT_THAT(a.received(), IsEmpty());
  EXPECT_GE(timesLogged(a, "transport_refused"), 1);
  EXPECT_TRUE(passes(b, a));
  EXPECT_EQ(b.stats(1).connects, 1U) << "the member has kept its connections";
}

TEST_F(TlsCertificates, AnotherCertificateOfTheSameAuthorityGetsNoMessageForAMember) {
  Node &a = net.start(1), &other = net.start(2, with(net.authority().issue("other")));
  other.setPeers({a.asPeer()});
  a.setPeers({{2, other.endpoint(), net.keyOf(2)}});
  ASSERT_EQ(a.send(2, "for the member"), CK_OK);
  EXPECT_EQ(refusalAt(a), "its certificate is of 'other', and the member is known as 'node-2'");
  EXPECT_EQ(a.stats(2).sent, 0U);
}

TEST_F(TlsCertificates, TheSameNameOfAnotherAuthorityIsRefusedBothWays) {
  const test::TestAuthority foreign("Foreign authority");
  const std::string both = (foreign.folder() / "both.pem").string();
  std::ofstream(both) << test::readFile(foreign.file()) << test::readFile(net.authority().file());
  Node &a = net.start(1), &b = net.start(2, with(foreign.issue("node-2"), {{"authorities", both}}));
  b.setPeers({a.asPeer()});
  a.setPeers({b.asPeer()});
  EXPECT_THAT(refusalAt(a), HasSubstr("signed by Foreign authority, which is not among the CAs in"));
  EXPECT_THAT(refusalAt(b), HasSubstr("does not know the CA"));
}

TEST_F(TlsCertificates, APeerWithTheKeyOfAnotherTransportIsNeitherDialledNorHeard) {
  Node &a = net.start(1), &b = net.start(2);
  b.setPeers({a.asPeer()});
  std::uint64_t dropped = 0;
  for (const std::string& key : {std::string(), std::string(40, '1')}) {
    a.setPeers({{2, b.endpoint(), key}});
    EXPECT_THAT(refusalAt(a), HasSubstr("another transport than 'tls'"));
    ASSERT_EQ(b.send(1, "hello"), CK_OK);
    ++dropped;
    ASSERT_TRUE(until([&] { return a.stats().dropped == dropped; }));
  }
  EXPECT_THAT(a.received(), IsEmpty());
  a.setPeers({b.asPeer()});
  EXPECT_TRUE(passes(a, b) && passes(b, a));
}

TEST_F(TlsCertificates, TheKeyIsTheCommonNameOrElseTheFirstOtherName) {
  const auto keyWith = [&](const test::TestAuthority::Wish& wish) {
    return net.start(1, with(net.authority().issue("some", wish))).key();
  };
  EXPECT_EQ(keyWith({.commonName = "red", .hosts = "DNS:red.example"}), "certificate of red");
  EXPECT_EQ(keyWith({.hosts = "URI:spiffe://example/red"}), "certificate of spiffe://example/red");
}

TEST_F(TlsCertificates, ANameThatHasChangedOrIsSharedIsLogged) {
  Node& a = net.start(1);
  for (int again = 0; again < 2; ++again)
    a.setPeers({{1, a.endpoint(), "certificate of before"},
                {2, local(test::freePort()), a.key(), true},
                {3, local(test::freePort()), a.key(), true}});
  EXPECT_EQ(timesLogged(a, "transport_name_changed"), 1);
  EXPECT_EQ(timesLogged(a, "transport_name_shared"), 1);
}

TEST_F(TlsCertificates, WrongOptionsAreRefusedByName) {
  const test::Certificate good = net.authority().issue("good"), other = net.authority().issue("other");
  const test::TestAuthority foreign("Foreign authority");
  EXPECT_THAT(refusalOf(with({"", good.key})), HasSubstr("certificate: not set"));
  EXPECT_THAT(refusalOf(with({good.key, good.key})),
              HasSubstr("certificate: " + good.key + ": holds no certificate"));
  EXPECT_THAT(refusalOf(with({good.certificate, other.key})),
              HasSubstr("key: " + other.key + ": does not belong"));
  EXPECT_THAT(refusalOf({{"authorities", good.key + ".gone"}}),
              HasSubstr("authorities: " + good.key + ".gone: No such"));
  EXPECT_THAT(refusalOf(with(foreign.issue("red"))), HasSubstr("signed by Foreign authority"));
  EXPECT_THAT(refusalOf(with(net.authority().issue("nameless", {.hosts = "IP:127.0.0.1"}))),
              HasSubstr("has no common name"));
  EXPECT_THAT(refusalOf({{"listen", "a b"}}), HasSubstr("listen: 'a b' is not an address"));
  EXPECT_THAT(refusalOf({{"advertise", "a:b"}}), HasSubstr("advertise: 'a:b' is not an address"));
  EXPECT_THAT(refusalOf({{"listen", "0.0.0.0:0"}}), HasSubstr("needs advertise"));
}

TEST_F(TlsCertificates, ANodeWithAnExpiredOneStartsSaysSoAndIsBackOnceItIsRenewed) {
  Node& a = net.start(1);
  Node& b = net.start(2, with(net.authority().issue("b", {.commonName = "b", .endsIn = -60})));
  EXPECT_EQ(timesLogged(b, "transport_certificate_invalid"), 1);
  a.setPeers({b.asPeer()});
  b.setPeers({a.asPeer()});
  EXPECT_THAT(refusalAt(a), HasSubstr("its certificate has expired on"));
  net.authority().issue("b");
  ASSERT_TRUE(soon(b, [&] { return timesLogged(b, "transport_files_read") == 1; }));
  EXPECT_TRUE(passes(a, b) && passes(b, a));
}

TEST_F(TlsCertificates, OpenConnectionsEndWhenTheCertificateExpires) {
  Node& a = net.start(1);
  Node* b = nullptr;
  for (int seconds = 2; b == nullptr || !a.sees(2) || !b->sees(1);
       seconds *= 2) {  // longer on a busy machine
    ASSERT_LT(seconds, 64);
    if (b != nullptr) net.destroy(*b);
    b = &net.start(2, with(net.authority().issue("b", {.commonName = "b", .endsIn = seconds})));
    a.setPeers({b->asPeer()});
    b->setPeers({a.asPeer()});
    net.until([&] { return a.sees(2) && b->sees(1); }, std::chrono::seconds(seconds));
  }
  EXPECT_EQ(timesLogged(*b, "transport_certificate_expires"), 1);
  EXPECT_THAT(refusalAt(a), HasSubstr("expired"));
  EXPECT_THAT(refusalAt(*b), HasSubstr("expired"));
  EXPECT_TRUE(until([&] { return timesLogged(*b, "transport_certificate_invalid") == 1; }));
}

TEST(TlsValidity, EndsSoonInTheLastFifthAndAtMostThirtyDays) {
  using std::chrono::days;
  const std::chrono::sys_seconds begin(days(20'000));
  const tls::Identity brief{{"a", begin, begin + days(10)}}, lasting{{"a", begin, begin + days(825)}};
  EXPECT_EQ(validityOf(brief, begin - 1s), Validity::OutOfTime);
  EXPECT_EQ(validityOf(brief, begin + days(8)), Validity::Good);
  EXPECT_EQ(validityOf(brief, begin + days(8) + 1s), Validity::EndsSoon);
  EXPECT_EQ(validityOf(brief, brief.ends), Validity::OutOfTime);
  EXPECT_EQ(validityOf(lasting, lasting.ends - days(31)), Validity::Good);
  EXPECT_EQ(validityOf(lasting, lasting.ends - days(29)), Validity::EndsSoon);
}

}  // namespace
}  // namespace clusterkit::tls_transport
