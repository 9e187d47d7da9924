// Each route of the API, and the rule that it asks for. A new route stands here, too.
#include <gmock/gmock.h>

#include <map>

#include "api/support/every_route.hpp"
#include "api/support/fake_cluster.hpp"
#include "cluster/codec/token_text.hpp"

namespace clusterkit::http::test {
namespace {

using namespace std::chrono_literals;
using testing::StartsWith;

const std::map<std::string, std::string> kRules = {
    {"GET /health", "nothing"},
    {"GET /ready", "nothing"},
    {"GET /livez", "nothing"},
    {"GET /readyz", "nothing"},
    {"GET /openapi.yaml", "nothing"},
    {"GET /v1/openapi.yaml", "nothing"},
    {"POST /join", "another node"},
    {"POST /join/grace", "another node"},
    {"GET /v1/status", "nodes=read or another node"},

    {"GET /cluster", "nodes=read"},
    {"GET /nodes", "nodes=read"},
    {"GET /partitions", "nodes=read"},
    {"GET /v1/nodes", "nodes=read"},
    {"GET /v1/partitions", "nodes=read"},
    {"GET /partitions/stats", "nodes=read"},
    {"GET /health/detailed", "nodes=read"},
    {"GET /metrics", "nodes=read"},
    {"GET /v1/load", "nodes=read"},
    {"GET /consensus/leader", "nodes=read"},
    {"GET /consensus/stats", "nodes=read"},
    {"GET /v1/lookup", "nodes=read; with group: groups:{group}=read"},
    {"GET /v1/nodes/{id}", "nodes=read"},
    {"GET /v1/nodes/{id}/partitions", "nodes=read"},
    {"GET /v1/partitions/{id}", "nodes=read"},
    {"GET /v1/partitions/{id}/owners", "nodes=read"},
    {"GET /v1/check", "nodes=read"},
    {"GET /v1/explain", "nodes=read; with group: groups:{group}=read"},
    {"POST /v1/simulate", "nodes=read"},
    {"GET /v1/rebalance", "nodes=read"},
    {"GET /v1/stores", "nodes=read"},
    {"GET /v1/upgrade", "nodes=read"},
    {"DELETE /v1/nodes/{id}", "nodes=write"},
    {"POST /v1/nodes/{id}/drain", "nodes=write"},
    {"POST /v1/nodes/{id}/undrain", "nodes=write"},
    {"GET /v1/nodes/{id}/can-stop", "nodes=read"},
    {"POST /v1/partitions/{id}/promote", "nodes=write"},
    {"GET /v1/map", "nodes=read"},
    {"POST /v1/partitions/ready", "services:{followed service}=write"},
    {"POST /v1/partitions/promote", "nodes=write"},
    {"PUT /v1/partitions/{id}/pin", "nodes=write"},
    {"DELETE /v1/partitions/{id}/pin", "nodes=write"},
    {"POST /v1/stores/adopt", "nodes=write"},
    {"POST /v1/locks/resume", "nodes=write"},
    {"POST /v1/rebalance", "nodes=write"},
    {"POST /v1/rebalance/pause", "nodes=write"},
    {"POST /v1/rebalance/resume", "nodes=write"},
    {"POST /v1/rebalance/cancel", "nodes=write"},

    {"GET /v1/kv", "values:{prefix}=read"},
    {"DELETE /v1/kv", "values:{prefix}=write"},
    {"POST /v1/kv", "the permission of each condition and operation"},
    {"GET /v1/watch", "values:{key or prefix}=read"},
    {"GET /v1/kv/{key...}", "values:{key}=read"},
    {"PUT /v1/kv/{key...}", "values:{key}=write"},
    {"DELETE /v1/kv/{key...}", "values:{key}=write"},

    {"GET /v1/groups", "groups:{prefix}=read"},
    {"GET /v1/groups/{group}", "groups:{group}=read"},
    {"GET /v1/groups/{group}/load", "groups:{group}=read"},
    {"GET /v1/groups/{group}/drained", "groups:{group}=read"},
    {"PUT /v1/groups/{group}", "groups:{group}=write"},
    {"DELETE /v1/groups/{group}", "groups:{group}=write"},
    {"GET /v1/groups/{group}/map", "groups:{group}=read"},
    {"POST /v1/groups/{group}/resume", "groups:{group}=write"},
    {"PUT /v1/groups/{group}/partitions/{partition}/pin", "groups:{group}=write"},
    {"DELETE /v1/groups/{group}/partitions/{partition}/pin", "groups:{group}=write"},
    {"POST /v1/groups/{group}/workers/{worker}", "groups:{group}=write"},
    {"DELETE /v1/groups/{group}/workers/{worker}", "groups:{group}=write"},
    {"POST /v1/groups/{group}/workers/{worker}/drain", "groups:{group}=write"},
    {"POST /v1/groups/{group}/workers/{worker}/undrain", "groups:{group}=write"},
    {"POST /v1/groups/{group}/workers/{worker}/evict", "groups:{group}=write"},

    {"GET /v1/services", "services=read"},
    {"GET /v1/services/{name}", "services:{name}=read"},
    {"GET /v1/prometheus-targets", "services=read"},
    {"PUT /v1/services/{name}/{id}", "services:{name}=write"},
    {"DELETE /v1/services/{name}/{id}", "services:{name}=write"},
    {"POST /v1/services/{name}/{id}/pass", "services:{name}=write"},
    {"POST /v1/services/{name}/{id}/starting", "services:{name}=write"},
    {"PUT /v1/services/{name}/{id}/maintenance", "services:{name}=write"},
    {"DELETE /v1/services/{name}/{id}/maintenance", "services:{name}=write"},
    {"POST /v1/services/{name}/{id}/warn", "services:{name}=write"},
    {"POST /v1/services/{name}/{id}/fail", "services:{name}=write"},
    {"POST /v1/nodes/{id}/store", "services:{followed service}=write"},
    {"POST /v1/nodes/{id}/store/heartbeat", "services:{followed service}=write"},
    {"POST /v1/nodes/{id}/store/failure", "services:{followed service}=write"},
    {"POST /v1/nodes/{id}/store/sync", "services:{followed service}=write"},
    {"POST /v1/partitions/{id}/ready", "services:{followed service}=write"},
    {"GET /v1/sessions", "services=read"},
    {"GET /v1/locks", "services=read"},
    {"GET /v1/sessions/{id}", "values:{a locked key}=write or services=read"},
    {"POST /v1/sessions", "values:{any key}=write or services=write"},
    {"POST /v1/sessions/{id}/renew", "values:{a locked key}=write or services=write"},
    {"DELETE /v1/sessions/{id}", "values:{each locked key}=write or services=write"},
    {"PUT /v1/programs/{name}", "services:{followed service}=write"},
    {"DELETE /v1/programs/{name}", "services:{followed service}=write"},
    {"POST /v1/programs/{name}/retire", "nodes=write"},
    {"GET /v1/events", "events=read"},
    {"GET /v1/snapshot", "snapshots=read"},

    {"GET /v1/access/self", "a token"},
    {"GET /v1/access", "admin=read"},
    {"GET /v1/tokens", "admin=read"},
    {"GET /v1/tokens/{name}", "admin=read"},
    {"GET /v1/cluster/settings", "admin=read"},
    {"GET /v1/rebalance/settings", "admin=read"},
    {"GET /v1/plugins", "admin=read"},
    {"GET /v1/sinks", "admin=read or another node"},
    {"GET /v1/sinks/{name}", "admin=read"},
    {"GET /v1/dead-letters/{name}", "admin=read"},
    {"POST /v1/dead-letters/{name}/send", "admin=write"},
    {"GET /v1/sinks/{name}/dead-letters", "admin=read"},
    {"POST /v1/access/close", "admin=write"},
    {"POST /v1/access/open", "admin=write"},
    {"PUT /v1/tokens/{name}", "admin=write"},
    {"DELETE /v1/tokens/{name}", "admin=write"},
    {"PATCH /v1/cluster/settings", "admin=write"},
    {"PATCH /v1/rebalance/settings", "admin=write"},
    {"POST /v1/consensus/transfer", "admin=write"},
    {"POST /v1/node/reload", "admin=write"},
    {"POST /v1/sinks/{name}/pause", "admin=write"},
    {"POST /v1/sinks/{name}/resume", "admin=write"},
    {"POST /v1/sinks/{name}/reload", "admin=write"},
    {"POST /v1/sinks/{name}/replay", "admin=write"},
    {"POST /v1/sinks/{name}/retire", "admin=write"},
    {"POST /v1/sinks/{name}/skip", "admin=write"},
    {"POST /v1/sinks/{name}/dead-letters/{seq}/send", "admin=write"},
    {"POST /v1/upgrade/finish", "admin=write"},
};

const std::string kSecret(43, 's');

std::string credentials(const std::string& name, const std::string& secret = kSecret) {
  return "ck." + name + "." + secret;
}

class RouteRules : public testing::Test {
 protected:
  RouteRules() {
    cluster_.upgrade();
    token("root", {{AccessArea::Admin, AccessRight::Write}});
  }

  void token(const std::string& name, std::vector<AccessRule> rules, Duration lifetime = {}) {
    const Outcome made =
        cluster_.apply(CreateToken{name, secretHash(kSecret), std::move(rules), lifetime, true});
    ASSERT_TRUE(made.applied()) << made.message;
  }
  void close() { ASSERT_TRUE(cluster_.apply(SetAccess{true}).applied()); }

  // Returns a new node's response to the head of a request: "let in", or the status and the message.
  std::string answer(const Route& route, const std::string& shown = "") {
    Request head;
    head.method = route.method;
    head.path = route.pattern;
    if (const std::size_t part = head.path.find('{'); part != std::string::npos)
      head.path.replace(part, head.path.find('}') - part + 1, "app");
    if (route.pattern == "/v1/kv" || route.pattern == "/v1/watch" || route.pattern == "/v1/groups")
      head.query = "limit=5&prefix=%61pp";
    if (!shown.empty()) head.headers.add("authorization", "bearer " + shown);
    try {
      EveryRoute node(cluster_);
      return std::holds_alternative<BodyLimit>(node.api().admit(head)) ? "let in" : "refused";
    } catch (const RequestError& refused) {
      return std::to_string(statusOf(refused.error().code)) + ' ' + refused.what();
    }
  }

  // Those with a rule, and what they need when they are asked about "app".
  std::vector<std::pair<const Route*, AccessRule>> withRules() const {
    std::vector<std::pair<const Route*, AccessRule>> found;
    Request head;
    head.query = "prefix=app";
    for (const Route* route : all_)
      if (const auto rule = route->need.ruleFor(head, {"app"})) found.emplace_back(route, *rule);
    return found;
  }

  FakeCluster cluster_;
  EveryRoute routes_{cluster_};
  const std::vector<const Route*> all_ = routes_.all();
};

TEST_F(RouteRules, AreThoseOfThisTable) {
  std::map<std::string, std::string> rules;
  for (const Route* route : all_) rules[nameOf(*route)] = route->need.text();
  EXPECT_EQ(rules, kRules);
}

TEST_F(RouteRules, OnlyProbesAndRenewalsAreUrgent) {
  std::vector<std::string> urgent;
  for (const Route* route : all_)
    if (route->urgent) urgent.push_back(route->pattern);
  EXPECT_THAT(urgent, testing::UnorderedElementsAre(
                          "/health", "/ready", "/livez", "/readyz", "/v1/sessions/{id}/renew",
                          "/v1/groups/{group}/workers/{worker}", "/v1/services/{name}/{id}/pass",
                          "/v1/services/{name}/{id}/warn", "/v1/services/{name}/{id}/fail",
                          "/v1/programs/{name}", "/v1/map", "/v1/nodes/{id}/store/heartbeat"));
}

TEST_F(RouteRules, NoRenewalCountsAgainstTheWriteLimit) {
  for (const Route* route : all_) EXPECT_FALSE(route->urgent && route->need.changes()) << nameOf(*route);
}

TEST_F(RouteRules, CountForNobodyUntilAccessIsClosed) {
  for (const Route* route : all_) EXPECT_EQ(answer(*route), "let in") << nameOf(*route);
}

TEST_F(RouteRules, WantATokenOnceAccessIsClosed) {
  close();
  for (const Route* route : all_) {
    const bool open = route->need.isNothing() || route->need.isOnlyForNodes();
    EXPECT_THAT(answer(*route), StartsWith(open ? "let in" : "401 authentication is required"))
        << nameOf(*route);
  }
}

TEST_F(RouteRules, KeepOutWrongAndExpiredTokensAlsoWhileAccessIsOpen) {
  token("old", everyRule(), 1s);
  token("good", everyRule());
  for (const bool closed : {false, true}) {
    if (closed) close();
    for (const auto& [route, rule] : withRules()) {
      EXPECT_THAT(answer(*route, credentials("good", "wrong")),
                  StartsWith("401 this token is not known here"))
          << nameOf(*route);
      EXPECT_EQ(answer(*route, credentials("old")), "401 token 'old' expired at 2023-11-14T22:13:21Z")
          << nameOf(*route);
      EXPECT_EQ(answer(*route, credentials("good")), "let in") << nameOf(*route);
    }
  }
}

TEST_F(RouteRules, KeepOutTokensThatLackExactlyTheNeededOne) {
  for (const auto& [route, needed] : withRules()) {
    std::vector<AccessRule> others = everyRule();
    std::erase_if(others, [area = needed.area](const AccessRule& rule) { return rule.area == area; });
    if (needed.right == AccessRight::Write) others.push_back({needed.area, AccessRight::Read, {}});
    if (hasPrefixes(needed.area)) others.push_back({needed.area, AccessRight::Write, "apps/"});
    token("others", others);
    token("exact", {needed});
    EXPECT_EQ(answer(*route, credentials("others")),
              "403 token 'others' lacks the permission " + textOf(needed))
        << nameOf(*route);
    EXPECT_EQ(answer(*route, credentials("exact")), "let in") << nameOf(*route);
  }
}

}  // namespace
}  // namespace clusterkit::http::test
