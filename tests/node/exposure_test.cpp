#include "node/exposure.hpp"

#include <gtest/gtest.h>

namespace clusterkit {
namespace {

Exposure listeningAt(const std::string& host) { return {{host, 8080}, {host, 9080}}; }

TEST(Exposure, IsNoMatterOnLoopback) {
  for (const char* host : {"127.0.0.1", "127.1.2.3", "::1", "localhost"})
    EXPECT_EQ(listeningAt(host).advice(), "") << host;
}

TEST(Exposure, NamesAllThatIsToBeSet) {
  EXPECT_EQ(listeningAt("10.0.0.1").advice(),
            "whoever reaches port 8080 can read and change everything: set http.tls_certificate, then make "
            "tokens and run 'clusterkit access close'; whoever reaches port 9080 can act as a member, with "
            "full access: set "
            "cluster.secret_file");
}

TEST(Exposure, NamesOnlyWhatIsLeft) {
  Exposure node = listeningAt("0.0.0.0");
  node.secret = true;
  node.tls = true;
  EXPECT_EQ(
      node.advice(),
      "whoever reaches port 8080 can read and change everything: make tokens and run 'clusterkit access "
      "close'");
  node.access = AccessMode::Closed;
  EXPECT_EQ(node.advice(), "");
  node.tls = false;
  EXPECT_EQ(node.advice(), "port 8080 sends tokens and values in clear: set http.tls_certificate");
}

TEST(Exposure, AProtectedClusterOnlyNeedsASecret) {
  Exposure node = listeningAt("0.0.0.0");
  node.access = AccessMode::Protected;
  EXPECT_EQ(node.advice(),
            "whoever reaches port 9080 can act as a member, with full access: set cluster.secret_file");
  node.secret = true;
  EXPECT_EQ(node.advice(), "");
}

TEST(Exposure, AsksForASecretAlsoWhenTheTransportHasCertificates) {
  Exposure node = listeningAt("0.0.0.0");
  node.tls = node.certificates = true;
  node.access = AccessMode::Closed;
  EXPECT_EQ(node.advice(),
            "whoever reaches the API can change a member's record, and with a node's certificate can join: "
            "set cluster.secret_file");
  node.secret = true;
  EXPECT_EQ(node.advice(), "");
}

}  // namespace
}  // namespace clusterkit
