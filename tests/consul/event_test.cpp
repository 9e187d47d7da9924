// User events: who gets them, and the index by which watchers find their place.
#include "cluster/codec/token_text.hpp"
#include "consul_fixture.hpp"

namespace clusterkit::consul {
namespace {

class ConsulEvents : public ConsulTest {
 protected:
  bool arrives(const std::string& filters) {
    const RawResponse fired = put("event/fire/deploy?" + filters);
    EXPECT_EQ(fired.status, 200) << fired.body;
    return bodyOf("event/list").find(fieldIn(fired.body, "ID")) != std::string::npos;
  }
};

TEST_F(ConsulEvents, AreListedWithTheIndexThatClientsReadOutOfTheLastId) {
  EXPECT_EQ(bodyOf("event/list"), "[]");
  const std::string fired = put("event/fire/deploy/eu", "now").body;
  EXPECT_THAT(fired, HasSubstr(R"("Name":"deploy/eu","Payload":"bm93")"));
  EXPECT_THAT(put("event/fire/other").body, HasSubstr(R"("Payload":null)"));
  const RawResponse list = get("event/list?name=deploy/eu");
  EXPECT_EQ(list.body, "[" + fired + "]");
  std::string id = fieldIn(fired, "ID");
  std::erase(id, '-');
  EXPECT_EQ(indexOf(list),
            std::stoull(id.substr(0, 16), nullptr, 16) ^ std::stoull(id.substr(16), nullptr, 16));
  EXPECT_GT(indexOf(get("event/list")), indexOf(list));
}

TEST_F(ConsulEvents, WakeOnlyTheWatchersOfTheirName) {
  RawClient watcher(server_.port());
  watcher.send(
      textOf("GET", "event/list?name=deploy&wait=60s&index=" + get("event/list").header("X-Consul-Index")));
  put("event/fire/other");
  put("event/fire/deploy?node=node-2");
  const std::string fired = put("event/fire/deploy").body;
  const auto response = watcher.receive();
  ASSERT_TRUE(response);
  EXPECT_EQ(response->body, "[" + fired + "]");
}

TEST_F(ConsulEvents, ReachTheNodesThatTheirFiltersSelect) {
  put("agent/service/register", R"({"Name":"web","ID":"w1","Tags":["EU"]})");
  put("agent/service/register", R"({"Name":"db","Tags":["us"]})");
  for (const char* filters : {"node=NODE-[12]", "service=^web$", "service=^w1$", "node=1&service=web&tag=eu"})
    EXPECT_TRUE(arrives(filters)) << filters;
  for (const char* filters : {"node=node-2", "service=mail", "service=web&tag=us", "node=2&service=web"})
    EXPECT_FALSE(arrives(filters)) << filters;
}

TEST_F(ConsulEvents, NeitherComeNorGoWithLaterChangesOfServices) {
  put("event/fire/early?service=web");
  put("agent/service/register", R"({"Name":"web"})");
  EXPECT_TRUE(arrives("service=web"));
  put("agent/service/deregister/web");
  put("event/fire/late");
  EXPECT_THAT(bodyOf("event/list"), testing::AllOf(HasSubstr("deploy"), Not(HasSubstr("early"))));
}

TEST_F(ConsulEvents, AreRefusedWithBadFiltersOrTooManyBytes) {
  EXPECT_EQ(put("event/fire/a?tag=eu").body, "Cannot provide tag filter without service filter");
  EXPECT_THAT(put("event/fire/a?node=(").body, StartsWith("Invalid node filter"));
  EXPECT_EQ(put("event/fire/a", std::string(4090, 'x')).status, 413);
  EXPECT_EQ(put("event/fire/").status, 400);
  EXPECT_EQ(bodyOf("event/list"), "[]");
}

TEST_F(ConsulEvents, AndQueriesNeedTheirRulesInAClosedCluster) {
  const std::string secret(43, 's');
  const auto token = [&](const std::string& name, AccessArea area, AccessRight right) {
    cluster_.apply(CreateToken{name, secretHash(secret), {{area, right}}, {}, true});
    return "?token=ck." + name + "." + secret;
  };
  const std::string root = token("root", AccessArea::Admin, AccessRight::Write),
                    fires = token("fires", AccessArea::Events, AccessRight::Write),
                    watches = token("watches", AccessArea::Events, AccessRight::Read),
                    finds = token("finds", AccessArea::Services, AccessRight::Read);
  ASSERT_TRUE(cluster_.apply(SetAccess{true}).applied());
  EXPECT_EQ(put("event/fire/a" + fires).status, 200);
  EXPECT_EQ(put("event/fire/a" + watches).status, 403);
  EXPECT_EQ(get("event/list" + watches).status, 200);
  EXPECT_EQ(get("event/list" + finds).status, 403);
  EXPECT_EQ(get("query/q/execute" + finds).status, 404);
  EXPECT_EQ(get("query/q/execute" + root).status, 403);
  EXPECT_EQ(request("POST", "query" + finds, "{}").status, 403);
}

}  // namespace
}  // namespace clusterkit::consul
