// What the gate lets through, by the client's machine, the host name and the secret.
#include <gmock/gmock.h>

#include "api/access/discovery_routes.hpp"
#include "api/common/stream_authorization.hpp"
#include "api/support/every_route.hpp"
#include "cluster/codec/token_text.hpp"

namespace clusterkit::http::test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

constexpr const char *kAdmitted = "admitted", *kMember = "10.0.0.2", *kStranger = "10.0.0.99";

Request requestFrom(std::string client, const std::vector<Header>& headers = {}) {
  Request head;
  head.method = Method::get;
  head.path = "/v1/kv/a";
  head.remoteAddress = std::move(client);
  head.localAddress = "10.0.0.1";
  for (const Header& header : headers) head.headers.add(header.name, header.value);
  return head;
}

Header bearer(const std::string& name, const std::string& secret) {
  return {"Authorization", "Bearer ck." + name + "." + secret};
}

class Protection : public testing::Test {
 protected:
  explicit Protection(FakeCluster::Start start = FakeCluster::Start::NewCluster) : cluster_(start) {
    cluster_.upgrade();
    control_->machineOf = [this](std::string_view address) {
      return address == kMember ? Machine::Member : others_;
    };
    cluster_.apply(CreateToken{"root", secretHash("r"), everyRule()});
  }

  static std::string resultOf(const std::function<void()>& check) try {
    check();
    return kAdmitted;
  } catch (const RequestError& refused) {
    return std::to_string(statusOf(refused.error().code)) + " " + refused.what();
  }
  std::string admit(const Request& head) {
    return resultOf([&] { node_.api().admit(head); });
  }
  std::string admit(const Route& route, const Request& head) {
    return resultOf([&] { gate_.check(route, head); });
  }
  void configure(AccessSettings settings) {
    control_->settings.publish(std::make_unique<const AccessSettings>(std::move(settings)));
  }

  FakeCluster cluster_;
  Machine others_ = Machine::Stranger;
  std::shared_ptr<AccessControl> control_ = std::make_shared<AccessControl>();
  AccessGate gate_{cluster_, control_};
  EveryRoute node_{cluster_, control_};
};

class UpgradedCluster : public Protection {
 protected:
  UpgradedCluster() : Protection(FakeCluster::Start::ThreeNodes) {}
};

TEST_F(Protection, AStrangerGetsDiscoveryAndNothingElse) {
  for (const Route* route : node_.all()) {
    if (route->need.isNothing() || route->need.isOnlyForNodes()) continue;
    if (isDiscovery(route->method, route->pattern)) {
      EXPECT_EQ(admit(*route, requestFrom(kStranger)), kAdmitted) << nameOf(*route);
      EXPECT_FALSE(route->need.changes()) << nameOf(*route);
    } else {
      EXPECT_THAT(admit(*route, requestFrom(kStranger)), StartsWith("401 this cluster is protected"))
          << nameOf(*route);
    }
    for (const char* client : {kMember, "10.0.0.1", "127.0.0.1", "::1", "::ffff:127.0.0.1"})
      EXPECT_EQ(admit(*route, requestFrom(client)), kAdmitted) << nameOf(*route) << ' ' << client;
  }
}

TEST_F(Protection, WhoeverPosesAsANodeGetsOnlyWhatAJoinNeeds) {
  Request head = requestFrom(kStranger, {{kAskerHeader, "x"}, {"Host", "seed.example.com"}});
  head.path = "/v1/status";
  EXPECT_EQ(admit(head), kAdmitted);
  head.headers.add("Accept-Encoding", "gzip");
  EXPECT_THAT(admit(head), StartsWith("403 the host name")) << "a web page sends it";
  head = requestFrom(kStranger, {{kAskerHeader, "x"}});
  head.path = "/v1/sinks";
  EXPECT_THAT(admit(head), StartsWith("401 this cluster is protected"));
}

TEST_F(Protection, ATokenWorksFromAnywhereAndOnlyAValidOne) {
  EXPECT_EQ(admit(requestFrom(kStranger, {bearer("root", "r")})), kAdmitted);
  EXPECT_THAT(admit(requestFrom(kStranger, {bearer("root", "x")})), StartsWith("401"));
  Request certified = requestFrom(kStranger);
  certified.certificate = "alice";
  EXPECT_THAT(admit(certified), StartsWith("401 this cluster is protected"));
}

TEST_F(Protection, EndsWithEitherDecision) {
  EXPECT_TRUE(gate_.isStranger(requestFrom(kStranger)));
  ASSERT_TRUE(cluster_.apply(SetAccess{true}).applied());
  EXPECT_THAT(admit(requestFrom(kMember)), StartsWith("401 authentication is required"));
  ASSERT_TRUE(cluster_.apply(SetAccess{false}).applied());
  EXPECT_EQ(admit(requestFrom(kStranger)), kAdmitted);
  EXPECT_FALSE(gate_.isStranger(requestFrom(kStranger)));
}

TEST_F(Protection, RefusesOnlyWithCurrentKnowledge) {
  EXPECT_FALSE(node_.api().tryAdmit(requestFrom(kStranger))) << "another node may have opened the cluster";
  EXPECT_FALSE(node_.api().tryAdmit(requestFrom(kMember, {bearer("root", "new")})))
      << "another node may have replaced the token";
  EXPECT_TRUE(node_.api().tryAdmit(requestFrom(kMember))) << "a member's machine needs no quorum";
  others_ = Machine::Unknown;
  EXPECT_THAT(admit(requestFrom(kStranger)), StartsWith("503"));
}

TEST_F(Protection, HoldsWhileARestartedNodeHasNoState) {
  FakeCluster starting(FakeCluster::Start::Empty);
  control_->initialMode = AccessMode::Protected;
  EveryRoute node(starting, control_);
  EXPECT_NO_THROW(node.api().admit(requestFrom(kMember)));
  EXPECT_THROW(node.api().admit(requestFrom(kStranger)), RequestError);
  EXPECT_THROW(node.api().admit(requestFrom(kStranger, {bearer("root", "x")})), RequestError);
  EXPECT_THROW(node.api().admit(requestFrom("127.0.0.1", {{"Host", "evil.org"}})), RequestError);
}

TEST_F(Protection, ARebindingPageGetsOnlyProbesAndMetricsAlsoFromAnOpenCluster) {
  ASSERT_TRUE(cluster_.apply(SetAccess{false}).applied());
  const Request page =
      requestFrom("127.0.0.1", {{"Host", "evil.org:8080"}, {"Origin", "http://evil.org:8080"}});
  for (const Route* route : node_.all()) {
    Request head = page;
    head.method = route->method;
    const bool isExempt = route->need.isNothing() || route->pattern == "/metrics";
    EXPECT_THAT(admit(*route, head), StartsWith(isExempt ? kAdmitted : "403 the host name 'evil.org'"))
        << nameOf(*route);
  }
}

TEST_F(Protection, TlsATokenOrAJoinMayUseAnyHost) {
  Request head = requestFrom(kMember, {{"Host", "lb.example.com"}});
  EXPECT_THAT(admit(head), StartsWith("403"));
  EXPECT_EQ(admit(requestFrom(kMember, {{"Host", "lb.example.com"}, bearer("root", "r")})), kAdmitted);
  Request join = head;
  join.method = Method::post;
  join.path = "/join";
  EXPECT_EQ(admit(join), kAdmitted);
  head.tls = true;
  EXPECT_EQ(admit(head), kAdmitted);
}

TEST_F(UpgradedCluster, StaysOpenAndCollectsTheNamesThatItNeeds) {
  for (const char* host : {"Proxy.example.com:80", "10.0.0.1", "x'; rm -r.com", "proxy.example.com"})
    EXPECT_EQ(admit(requestFrom(kStranger, {{"Host", host}})), kAdmitted);
  EXPECT_THAT(control_->unknownHosts.all(), ElementsAre("proxy.example.com"));
  configure({.hosts = {{"proxy.example.com"}}, .listsHosts = true});
  EXPECT_EQ(admit(requestFrom(kStranger, {{"Host", "proxy.example.com"}})), kAdmitted);
  EXPECT_THAT(admit(requestFrom(kStranger, {{"Host", "evil.org"}})), StartsWith("403"));
}

TEST_F(Protection, WithAuthenticationAJoinNeedsOneOfThreeCredentials) {
  const auto join = [this](const Request& head) { return resultOf([&] { gate_.checkJoin(head); }); };
  EXPECT_EQ(join(requestFrom(kStranger)), kAdmitted);
  cluster_.apply(CreateToken{"app", secretHash("a"), {{AccessArea::Nodes, AccessRight::Write}}});
  ASSERT_TRUE(cluster_.apply(SetAccess{true}).applied());
  EXPECT_THAT(join(requestFrom("127.0.0.1")), StartsWith("401 join refused"));
  EXPECT_THAT(join(requestFrom(kStranger, {bearer("app", "a")})), StartsWith("403 join refused"));
  EXPECT_EQ(join(requestFrom(kStranger, {bearer("root", "r")})), kAdmitted);
  Request certified = requestFrom(kStranger);
  certified.certificate = "node-4";
  certified.certificateEnds = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now() + 1h);
  EXPECT_THAT(join(certified), StartsWith("401")) << "certificates are optional";
  configure({.requiresCertificates = true});
  EXPECT_EQ(join(certified), kAdmitted);
  EXPECT_THAT(join(requestFrom(kStranger)), StartsWith("401")) << "also_plain admits such a request";
  configure({.hasSecret = true});
  EXPECT_EQ(join(requestFrom(kStranger)), kAdmitted);
}

// The fake cluster's clock stands in 2023, so an overlap of a century is running, and one of an hour is over.
TEST_F(Protection, AStreamLastsAsLongAsTheSecretThatOpenedIt) {
  const Request head = requestFrom(kStranger, {bearer("root", "r")});
  const std::vector<std::string> path;
  Responder responder(std::make_shared<Mailbox>(-1), {}, Method::get);
  const StreamAuthorization stream(Call{head, path, responder, "token root"}, *cluster_.state());
  const auto continues = [&] { return resultOf([&] { stream.require(*cluster_.state()); }); };
  cluster_.apply(CreateToken{"root", secretHash("2"), everyRule(), {}, true, std::chrono::years(100)});
  EXPECT_EQ(continues(), kAdmitted);
  EXPECT_EQ(admit(head), kAdmitted);
  cluster_.apply(CreateToken{"root", secretHash("3"), everyRule(), {}, true, 1h});
  EXPECT_THAT(continues(), HasSubstr("token root was replaced, and the overlap is over"));
  EXPECT_THAT(admit(head), HasSubstr("was replaced, and its former secret expired at 2023"));
  cluster_.apply(CreateToken{"root", secretHash("4"), everyRule(), {}, true});
  EXPECT_THAT(continues(), testing::EndsWith("token root was replaced"));
  cluster_.apply(RevokeToken{"root"});
  EXPECT_THAT(continues(), HasSubstr("token root was revoked"));
}

TEST(TokenUses, WarnsOfSecretsInUseInTheLastFifthOfTheirTime) {
  const WallTime made{1000h};
  AccessTokens tokens;
  for (const char* name : {"busy", "idle"})
    tokens.set(name,
               {.secretHash = "new",
                .createdAt = made,
                .expiresAt = made + 100h,
                .formerSecrets = {{"old", made + 10h}}},
               0);
  TokenUses uses;
  for (const char* hash : {"old", "new"}) uses.note(tokens, "idle", hash, made + 1h);
  uses.note(tokens, "busy", "old", made + 7h);
  EXPECT_THAT(uses.expiring(tokens, made + 7h), IsEmpty());
  EXPECT_THAT(uses.expiring(tokens, made + 9h), ElementsAre(ExpiringToken{"busy", true, 1h}));
  uses.note(tokens, "busy", "new", made + 70h);
  EXPECT_THAT(uses.expiring(tokens, made + 79h), IsEmpty());
  EXPECT_THAT(uses.expiring(tokens, made + 81h), ElementsAre(ExpiringToken{"busy", false, 19h}));
  EXPECT_THAT(uses.expiring(tokens, made + 101h), IsEmpty());
  uses.note(tokens, "busy", "new", made + 101h);
  EXPECT_THAT(uses.expiring(tokens, made + 101h), ElementsAre(ExpiringToken{"busy", false, 0s}));
  EXPECT_THAT(uses.expiring(tokens, made + 102h), IsEmpty());
}

}  // namespace
}  // namespace clusterkit::http::test
