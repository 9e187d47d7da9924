// The lists of catalog, health and agent: filters, names in any case, and responses that clients share.
#include <functional>
#include <vector>

#include "cluster/codec/token_text.hpp"
#include "consul_fixture.hpp"
#include "http/common/query.hpp"
#include "http/support/gunzipped.hpp"
#include "support/eventually.hpp"

namespace clusterkit::consul {
namespace {

class ConsulLists : public ConsulTest {
 protected:
  void add(const std::string& fields) {
    const RawResponse response = put("agent/service/register", "{" + fields + "}");
    ASSERT_EQ(response.status, 200) << response.body;
  }
  RawResponse filtered(const std::string& route, const std::string& expression) const {
    return get(route + "?filter=" + http::percentEncode(expression));
  }
  // Which of the ids id-a to id-e a body names, in the order of their first places.
  static std::string parseIds(const std::string& body) {
    std::string ids;
    for (std::size_t at = 0; (at = body.find("\"id-", at + 1)) != std::string::npos;)
      if (ids.find(body[at + 4]) == std::string::npos) ids += body[at + 4];
    return ids;
  }
  RawClient watch(const std::string& target, const std::string& headers = "") {
    const auto waiting = server_.stats().waiting.load();
    RawClient watcher(server_.port());
    watcher.send(textOf("GET", target + "&index=" + get(target).header("X-Consul-Index"), "", headers));
    EXPECT_TRUE(clusterkit::test::eventually([&] { return server_.stats().waiting > waiting; }));
    return watcher;
  }
};

TEST_F(ConsulLists, EveryListTakesAFilterOnItsOwnFields) {
  add(R"("Name":"web","ID":"id-a","Tags":["eu"],"Port":80,"Check":{"TTL":"1h"})");
  add(R"("Name":"web","ID":"id-b","Meta":{"env":"test"},"Check":{"TTL":"1h"})");
  const std::pair<const char*, const char*> requests[] = {
      {"agent/services", R"(Service == "web" and "eu" in Tags)"},
      {"agent/checks", "eu in ServiceTags"},
      {"catalog/service/web", "ServiceMeta.env != test"},
      {"catalog/node/node-1", "Port == 80"},
      {"catalog/node-services/node-1", "Tags is not empty"},
      {"health/service/web", "Checks.ServiceID matches `a$` and Node.Datacenter == dc1"},
      {"health/node/node-1", "Type == ttl and ServiceID != `id-b`"},
      {"health/checks/web", "ServiceID == `id-a`"},
      {"health/state/critical", "not ServiceTags is empty"}};
  for (const auto& [route, expression] : requests) {
    EXPECT_EQ(parseIds(filtered(route, "").body), "ab") << route;
    EXPECT_EQ(parseIds(filtered(route, expression).body), "a") << route;
    EXPECT_EQ(filtered(route, "Nothing == 1").status, 500) << route;
  }
  EXPECT_EQ(filtered("catalog/services", "ServicePort == 80").body, R"({"web":["eu"]})");
  EXPECT_EQ(filtered("catalog/services", "Node == `node-2`").body, R"({"consul":[]})");
  EXPECT_EQ(fieldIn(filtered("catalog/nodes", "Node == `node-3`").body, "Node"), "node-3");
}

TEST_F(ConsulLists, AWrongFilterIsRefusedAtOnceAlsoForAnEmptyList) {
  const std::string index = get("health/service/none").header("X-Consul-Index");
  const RawResponse refusal = get("health/service/none?filter=Nothing==1&index=" + index);
  EXPECT_EQ(refusal.status, 500);
  EXPECT_THAT(refusal.body,
              StartsWith(R"(Failed to create boolean expression evaluator: Selector "Nothing")"));
  EXPECT_EQ(get("catalog/nodes?filter=&filter=Node==a").status, 400);
  EXPECT_EQ(filtered("session/list", "Node == a").status, 400) << "never an unfiltered list";
}

TEST_F(ConsulLists, NamesAndTagsMatchInAnyCase) {
  add(R"("Name":"Orders","ID":"id-b","Tags":["EU"],"Check":{"TTL":"1h"})");
  add(R"("Name":"orders","ID":"id-a","Tags":["eu"])");
  add(R"("Name":"ORDERS","ID":"id-c")");
  put("catalog/register",
      R"({"Node":"Rack-9","Address":"10.0.0.9","Service":{"Service":"orders","ID":"id-d"}})");
  EXPECT_EQ(parseIds(bodyOf("health/service/oRDERS")), "dabc");
  EXPECT_EQ(parseIds(bodyOf("catalog/service/oRDERS?near=NODE-1")), "abcd");
  EXPECT_EQ(parseIds(bodyOf("catalog/service/orders?tag=Eu")), "ab");
  EXPECT_EQ(parseIds(bodyOf("health/checks/orders")), "b");
  EXPECT_EQ(parseIds(bodyOf("health/node/NODE-1")), "b");
  EXPECT_EQ(parseIds(bodyOf("catalog/node/rack-9")), "d");
  EXPECT_EQ(parseIds(bodyOf("catalog/node-services/Node-1")), "abc");
  EXPECT_EQ(bodyOf("catalog/service/Consul"), bodyOf("catalog/service/consul"));
  EXPECT_EQ(bodyOf("catalog/node-services/none"), R"({"Node":null,"Services":null})");
}

TEST_F(ConsulLists, WakesWatchersWhenAServiceChangesWhoseNameDiffersOnlyInCase) {
  add(R"("Name":"web","ID":"id-a")");
  const LogIndex ofOurOwnApi = changedAt(*cluster_.state(), "web");
  const auto idsAfter = [this](const std::function<void()>& change) {
    const std::uint64_t before = indexOf(get("health/service/WEB"));
    RawClient watcher = watch("health/service/WEB?stale");
    change();
    const RawResponse response = watcher.receive().value();
    EXPECT_GT(indexOf(response), before);
    return parseIds(response.body);
  };
  EXPECT_EQ(idsAfter([&] { add(R"("Name":"Web","ID":"id-b")"); }), "ab");
  EXPECT_EQ(idsAfter([&] { put("agent/service/deregister/id-b"); }), "a");
  EXPECT_EQ(changedAt(*cluster_.state(), "web"), ofOurOwnApi);
  EXPECT_EQ(idsAfter([&] { add(R"("Name":"wEb","ID":"id-a")"); }), "a");
  EXPECT_EQ(idsAfter([&] { put("agent/service/deregister/id-a"); }), "");
  EXPECT_TRUE(cluster_.state()->serviceIndex.changedAt.empty());
}

TEST_F(ConsulLists, KeepsTheIndexWhenAnotherServiceIsDeregistered) {
  add(R"("Name":"web")");
  add(R"("Name":"db")");
  const std::uint64_t before = indexOf(get("health/service/web"));
  put("agent/service/deregister/db");
  EXPECT_EQ(indexOf(get("health/service/web")), before);
}

TEST_F(ConsulLists, WatchersOfOneChangeEachGetWhatTheyAskedFor) {
  add(R"("Name":"web","ID":"id-a","Tags":["eu"])");
  std::vector<std::pair<RawClient, std::string>> watchers;
  for (int i = 0; i < 3; ++i) {
    watchers.emplace_back(watch("health/service/web?stale"), "ab");
    watchers.emplace_back(watch("health/service/web?tag=eu"), "a");
    watchers.emplace_back(watch("health/service/web?filter=Service.Port==81"), "b");
    watchers.emplace_back(watch("health/service/web?filter=Service.Port==82"), "");
  }
  add(R"("Name":"web","ID":"id-b","Port":81)");
  for (auto& [watcher, ids] : watchers) EXPECT_EQ(parseIds(watcher.receive().value().body), ids);
}

TEST_F(ConsulLists, NeverServesAStaleListFromTheCache) {
  const auto down = [this] {
    EXPECT_TRUE(cluster_.apply(SetNodeStatus{MemberId(1), 0, NodeStatus::Down, {}, {}, Epoch()}).applied());
  };
  const std::function<void()> changes[] = {
      [&] { add(R"("Name":"web","Check":{"TTL":"1h"})"); },
      [&] { put("agent/check/pass/service:web"); },
      [&] { add(R"("Name":"web","EnableTagOverride":true,"Check":{"TTL":"1h"})"); },
      [&] { put("agent/maintenance?enable=true"); },
      down,  // changes no index of the service: its node is critical already
      [&] { put("catalog/register", R"({"Node":"n9","Address":"10.0.0.9","Service":{"Service":"Web"}})"); },
      [&] { put("catalog/register", R"({"Node":"n9","Address":"10.0.0.10"})"); },
      [&] { put("catalog/deregister", R"({"Node":"n9"})"); }};
  int unasked = 0;
  for (const auto& change : changes) {
    change();
    for (const std::string list :
         {"health/service/web?", "catalog/service/web?", "catalog/nodes?", "catalog/services?",
          "health/state/any?", "catalog/services?filter=ServiceEnableTagOverride==true"})
      EXPECT_EQ(bodyOf(list), bodyOf(list + "&new=" + std::to_string(++unasked))) << list;
  }
}

TEST_F(ConsulLists, RefusesACachedListToAnUnauthenticatedClient) {
  add(R"("Name":"web")");
  EXPECT_EQ(get("health/service/web").status, 200);
  cluster_.apply(
      CreateToken{"root", secretHash("secret"), {{AccessArea::Admin, AccessRight::Write}}, {}, true});
  ASSERT_TRUE(cluster_.apply(SetAccess{true}).applied());
  EXPECT_EQ(get("health/service/web").status, 403);
}

TEST_F(ConsulLists, ALongListIsCompressedForClientsThatAcceptIt) {
  for (int i = 0; i < 20; ++i) add(R"("Name":"web","ID":"web-)" + std::to_string(i) + '"');
  const auto encoded = [this](const std::string& service, const std::string& codings) {
    return request("GET", "health/service/" + service, "", "Accept-Encoding: " + codings + "\r\n");
  };
  const RawResponse small = encoded("web", "deflate, GZIP"), plain = encoded("web", "gzip;q=0");
  EXPECT_EQ(small.header("Content-Encoding"), "gzip");
  EXPECT_EQ(plain.header("Content-Encoding"), "");
  EXPECT_LT(small.body.size() * 5, plain.body.size());
  EXPECT_EQ(http::test::gunzipped(small.body), plain.body);
  EXPECT_EQ(encoded("none", "gzip").body, "[]");
}

TEST_F(ConsulLists, AListOfKeysIsCompressedButNotOneValue) {
  ASSERT_EQ(request("PUT", "kv/a", std::string(100'000, 'x')).status, 200);
  EXPECT_EQ(request("GET", "kv/a?recurse", "", http::test::kAcceptGzip).header("Content-Encoding"), "gzip");
  for (const char* target : {"kv/a", "kv/a?raw"})
    EXPECT_EQ(request("GET", target, "", http::test::kAcceptGzip).header("Content-Encoding"), "") << target;
}

}  // namespace
}  // namespace clusterkit::consul
