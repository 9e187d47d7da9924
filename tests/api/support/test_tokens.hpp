// Creates tokens in a FakeCluster, for the tests of both ports.
#pragma once

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "api/support/fake_cluster.hpp"
#include "cluster/codec/token_text.hpp"

namespace clusterkit::http::test {

// Returns the header line that sends the token.
inline std::string tokenHeader(FakeCluster& cluster, const std::string& name,
                               const std::vector<std::string>& permissions) {
  const std::string secret(43, 's');
  CreateToken command{name, secretHash(secret)};
  for (const std::string& permission : permissions) command.rules.push_back(parseRule(permission));
  const Outcome created = cluster.apply(command);
  EXPECT_TRUE(created.applied()) << created.message;
  return "Authorization: Bearer ck." + name + "." + secret + "\r\n";
}

inline void enableAuthentication(FakeCluster& cluster) {
  tokenHeader(cluster, "root", {"admin=write"});
  EXPECT_TRUE(cluster.apply(SetAccess{true}).applied());
}

}  // namespace clusterkit::http::test
