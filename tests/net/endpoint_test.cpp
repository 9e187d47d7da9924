#include "net/endpoint.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <clusterkit/plugin.hpp>

namespace clusterkit::net {
namespace {

TEST(Endpoint, ReadsHostAndPort) {
  EXPECT_EQ(parseEndpoint("10.0.0.7:7000", ""), (Address{"10.0.0.7", 7000}));
  EXPECT_EQ(parseEndpoint("node-1.example:65535", ""), (Address{"node-1.example", 65535}));
  EXPECT_EQ(parseEndpoint("[::1]:80", ""), (Address{"::1", 80}));
}

TEST(Endpoint, FillsInWhatIsMissing) {
  EXPECT_EQ(parseEndpoint(":7000", "127.0.0.1"), (Address{"127.0.0.1", 7000}));
  EXPECT_EQ(parseEndpoint("node-1", "", 9), (Address{"node-1", 9}));
  EXPECT_EQ(parseEndpoint("[fe80::1]", "", 9), (Address{"fe80::1", 9}));
}

TEST(Endpoint, RefusesWhatIsNoAddressAndQuotesIt) {
  for (const char* bad :
       {"", "host", ":", "host:", "host:x", "host:-1", "host:65536", "host:1 ", "a b:1", "::1:80", "[::1",
        "[host]:1", "[::1]x:1", "tcp://host:1", "*:1", "eth0;host:1", "host:1:2"}) {
    try {
      parseEndpoint(bad, "");
      ADD_FAILURE() << "accepted '" << bad << "'";
    } catch (const Error& e) {
      EXPECT_EQ(e.status(), CK_INVALID);
      EXPECT_THAT(e.what(), testing::HasSubstr("'" + std::string(bad) + "'"));
    }
  }
}

TEST(Endpoint, IsAdvertisedWithTheBoundPortUnlessItHasItsOwn) {
  EXPECT_EQ(advertisedEndpoint({"::1", 80}, ""), "[::1]:80");
  EXPECT_EQ(advertisedEndpoint({"0.0.0.0", 80}, "node-1"), "node-1:80");
  EXPECT_EQ(advertisedEndpoint({"0.0.0.0", 80}, "node-1:0"), "node-1:80");
  EXPECT_EQ(advertisedEndpoint({"0.0.0.0", 80}, "node-1:9"), "node-1:9");
  EXPECT_THROW(requireDialable({"0.0.0.0", 80}, ""), Error);
}

}  // namespace
}  // namespace clusterkit::net
