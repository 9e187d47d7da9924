// Who may do what by this port, and what it answers to questions that it does not know.
#include "cluster/codec/token_text.hpp"
#include "consul_fixture.hpp"

namespace clusterkit::consul {
namespace {

class ConsulRules : public ConsulTest {
 protected:
  void close() {
    cluster_.apply(
        CreateToken{"root", secretHash(kSecret), {{AccessArea::Admin, AccessRight::Write}}, {}, true});
    cluster_.apply(CreateToken{
        "app", secretHash(kSecret), {{AccessArea::Values, AccessRight::Write, "app/"}}, {}, true});
    ASSERT_TRUE(cluster_.apply(SetAccess{true}).applied());
  }
  const std::string kSecret = std::string(43, 's');
  const std::string token_ = "ck.app." + kSecret;
};

TEST_F(ConsulRules, AnyTokenIsFineWhileAccessIsOpen) {
  EXPECT_EQ(request("GET", "agent/self", "", "X-Consul-Token: whatever\r\n").status, 200);
  EXPECT_EQ(get("agent/self?token=whatever").status, 200);
}

TEST_F(ConsulRules, AClosedClusterWantsATokenInAnyOfItsThreePlaces) {
  close();
  EXPECT_EQ(put("kv/app/a", "1").status, 403);
  EXPECT_EQ(put("kv/app/a?token=" + token_, "1").body, "true");
  EXPECT_EQ(request("GET", "kv/app/a", "", "X-Consul-Token: " + token_ + "\r\n").status, 200);
  EXPECT_EQ(request("GET", "kv/app/a", "", "Authorization: Bearer " + token_ + "\r\n").status, 200);
  EXPECT_EQ(put("kv/other?token=" + token_, "1").status, 403);
  EXPECT_EQ(get("kv/?recurse&token=" + token_).status, 403);
  EXPECT_EQ(get("agent/services?token=" + token_).status, 403);
}

TEST_F(ConsulRules, ClientsCanDistinguishAWrongTokenFromAMissingRule) {
  close();
  EXPECT_THAT(get("kv/app/a?token=wrong").body, StartsWith("ACL not found"));
  EXPECT_THAT(get("kv/app/a").body, StartsWith("Permission denied"));
  EXPECT_THAT(get("kv/other?token=" + token_).body, StartsWith("Permission denied"));
}

TEST_F(ConsulRules, EveryRouteHasARule) {
  for (const http::Route* route : api_.router().routes())
    EXPECT_EQ(route->need.isNothing(), route->pattern == "/v1/acl/{what...}" || route->pattern == "/" ||
                                           route->pattern.starts_with("/ui"))
        << route->pattern;
}

TEST_F(ConsulRules, TemporaryFailuresAre500InPlainText) {
  cluster_.fail(facade::Failure{facade::FailureKind::NoLeader, "no leader was found in time"});
  const RawResponse response = get("kv/a");
  EXPECT_EQ(response.status, 500);
  EXPECT_EQ(response.body, "No cluster leader: no leader was found in time");
  EXPECT_THAT(response.header("Content-Type"), StartsWith("text/plain"));
}

TEST_F(ConsulRules, WhatIsNotServedSaysSo) {
  EXPECT_EQ(get("acl/list").status, 401);
  EXPECT_EQ(get("snapshot").status, 501);
  EXPECT_EQ(get("connect/ca/roots").status, 501);
  const RawResponse wrong = request("DELETE", "session/list");
  EXPECT_EQ(wrong.status, 405);
  EXPECT_THAT(wrong.header("Allow"), HasSubstr("GET"));
}

}  // namespace
}  // namespace clusterkit::consul
