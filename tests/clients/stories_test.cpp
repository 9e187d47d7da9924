// The tests that all client libraries share. Each runs with each driver (see README.md), against real nodes
// that are killed and restarted.
#include <Poco/JSON/Array.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>

#include <sstream>

#include "clients/lost_responses.hpp"
#include "clients/shared_cluster.hpp"

namespace clusterkit::test {
namespace {

using Poco::JSON::Object;
using testing::HasSubstr;

INSTANTIATE_TEST_SUITE_P(Languages, Clients, testing::ValuesIn(kLanguages), nameOfLanguage);

TEST_P(Clients, WritesValuesThatEveryOtherClientReads) {
  const auto one = clientOfAll(), other = clientBeginningWith(cluster().node(3));
  for (const std::string key : {"greeting", "a b/../ü?&%+"}) {
    const std::string name = R"("key":")" + key + R"("})";
    const std::string version = versionOf(one->ask(R"({"do":"set","value":"hé\nllo",)" + name));
    EXPECT_RESPONSE(other, R"({"do":"get",)" + name, R"({"value":"hé\nllo","version":)" + version + "}");
    EXPECT_RESPONSE(other, R"({"do":"delete",)" + name, R"({"deleted":true})");
    EXPECT_RESPONSE(one, R"({"do":"delete",)" + name, R"({"deleted":false})");
    EXPECT_RESPONSE(one, R"({"do":"get",)" + name, R"({"value":null})");
  }
}

TEST_P(Clients, ChangesAValueOnlyWhileItHasTheExpectedVersion) {
  const auto client = clientOfAll();
  const std::string first = versionOf(client->ask(R"({"do":"set","key":"lock","value":"me","cas":0})"));
  EXPECT_EQ(refusal(client->ask(R"({"do":"set","key":"lock","value":"you","cas":0})")),
            "version_conflict, not_applied");
  const std::string second =
      versionOf(client->ask(R"({"do":"set","key":"lock","value":"still me","cas":)" + first + "}"));
  EXPECT_EQ(refusal(client->ask(R"({"do":"delete","key":"lock","cas":)" + first + "}")),
            "version_conflict, not_applied");
  EXPECT_RESPONSE(client, R"({"do":"delete","key":"lock","cas":)" + second + "}", R"({"deleted":true})");
}

TEST_P(Clients, FindsTheServicesThatSayTheyAreWell) {
  const auto one = clientOfAll(), other = clientBeginningWith(cluster().node(3));
  const std::string find = R"({"do":"find","service":"a/b","tags":["eu"]})";
  const std::string found = R"({"found":["node-1 127.0.0.1:7000"]})", none = R"({"found":[]})";
  const auto finds = [&](const std::string& response) {
    return eventually([&] { return text(other->ask(find)) == response; });
  };
  EXPECT_RESPONSE(one, R"({"do":"offer","service":"a/b","port":7000,"tags":["eu","v2"],"ttl_s":600})",
                  R"({"ok":true})");
  EXPECT_RESPONSE(one, find, none);
  EXPECT_RESPONSE(one, R"({"do":"report","service":"a/b","well":true})", R"({"ok":true})");
  EXPECT_RESPONSE(one, find, found);
  EXPECT_TRUE(finds(found)) << "at another node, too";
  EXPECT_RESPONSE(one, R"({"do":"report","service":"a/b","well":false})", R"({"ok":true})");
  EXPECT_TRUE(finds(none));
  EXPECT_EQ(refusal(other->ask(R"({"do":"report","service":"a/b","well":true})")), "not_found, not_applied");
  EXPECT_RESPONSE(one, R"({"do":"withdraw","service":"a/b"})", R"({"removed":true})");
  EXPECT_RESPONSE(one, R"({"do":"withdraw","service":"a/b"})", R"({"removed":false})");
}

TEST_P(Clients, HoldsALockThatAnotherOneGetsAfterIt) {
  const auto one = clientOfAll(), other = clientBeginningWith(cluster().node(3));
  const auto numberOf = [](const Object::Ptr& response) { return response->getValue<std::uint64_t>("lock"); };
  const std::uint64_t first = numberOf(one->ask(R"({"do":"lock","key":"job","wait_ms":0})"));
  EXPECT_RESPONSE(other, R"({"do":"lock","key":"job","wait_ms":0})", R"({"lock":null})");
  other->send(R"({"do":"lock","key":"job","wait_ms":60000})");
  EXPECT_RESPONSE(one, R"({"do":"release"})", R"({"ok":true})");
  EXPECT_GT(numberOf(other->answer()), first);
  EXPECT_RESPONSE(other, R"({"do":"release"})", R"({"ok":true})");
}

TEST_P(Clients, ListsTheKeysBelowAPrefix) {
  const auto client = clientOfAll();
  std::string expected;
  for (int i = 100; i < 205; ++i) {  // more than an answer has by default
    const std::string key = "list/" + std::to_string(i);
    ASSERT_EQ(cluster().node(1).put(key, "x").status, 200);
    expected += (expected.empty() ? "\"" : ",\"") + key + "\"";
  }
  ASSERT_EQ(cluster().node(1).put("listless", "x").status, 200);
  EXPECT_RESPONSE(client, R"({"do":"list","prefix":"list/"})", R"({"keys":[)" + expected + "]}");
  EXPECT_RESPONSE(client, R"({"do":"list","prefix":"nothing/"})", R"({"keys":[]})");
}

TEST_P(Clients, HandsOnWhatTheClusterRefuses) {
  const auto client = clientOfAll();
  const std::string tooLong = R"("key":")" + std::string(513, 'k') + "\"";
  EXPECT_EQ(refusal(client->ask(R"({"do":"set","value":"x",)" + tooLong + "}")), "invalid, not_applied");
  EXPECT_EQ(refusal(client->ask(R"({"do":"get",)" + tooLong + "}")), "invalid, n/a");
}

TEST_P(Clients, AppliesAChangeOnceWhenItsResponseIsLost) {
  const LostResponses between(cluster().node(1).address());
  const auto client = clientOf({between.address(), cluster().node(2).address()});
  // Made anew, the change would meet its own first attempt: a version conflict.
  const std::string version = versionOf(client->ask(R"({"do":"set","key":"once","value":"x","cas":0})"));
  EXPECT_RESPONSE(client, R"({"do":"get","key":"once"})", R"({"value":"x","version":)" + version + "}");
  EXPECT_EQ(cluster().node(1).send({.method = "DELETE", .target = "/v1/kv/once"}).status, 200);
}

// What /v1/lookup says, in the shape of a driver's answer.
std::string ownersBy(const TestNode& node, const std::string& key) {
  const Object::Ptr found = node.json("/v1/lookup?key=" + key)->getArray("keys")->getObject(0);
  Poco::JSON::Array::Ptr replicas = new Poco::JSON::Array;
  const auto nodes = found->getArray("replicas");
  for (unsigned i = 0; i < nodes->size(); ++i) replicas->add(nodes->getObject(i)->get("id"));
  Object::Ptr response = new Object;
  for (const char* name : {"partition", "epoch"}) response->set(name, found->get(name));
  response->set("primary", found->getObject("primary")->get("id"));
  response->set("primary_address", found->getObject("primary")->get("ip"));
  response->set("replicas", replicas);
  return text(response);
}

TEST_P(Clients, KnowsTheOwnersOfAKeyWithoutARequest) {
  const auto client = clientOfAll();
  EXPECT_RESPONSE(client, R"({"do":"nodes"})", R"({"nodes":["node-1","node-2","node-3"]})");
  std::map<std::string, std::string> expected;
  for (const std::string key : {"user:123", "user:124", "user:125", "%C3%BC"})
    expected[key == "%C3%BC" ? "ü" : key] = ownersBy(cluster().node(2), key);
  EXPECT_TRUE(client->ask(R"({"do":"owners","key":"first"})")->has("primary")) << "the map is there";
  for (TestNode* node : cluster().running()) node->process().freeze();
  for (const auto& [key, owners] : expected)
    EXPECT_RESPONSE(client, R"({"do":"owners","key":")" + key + "\"}", owners);
  for (TestNode* node : cluster().running()) node->process().signal(SIGCONT);
}

TEST_P(Clients, LooksUpTheCurrentOwnersOfAKey) {
  const auto client = clientOfAll();
  const TestNode& node = cluster().node(2);
  std::string found, expected;
  const auto agree = [&] {  // The map may change between the two lookups.
    const Object::Ptr body = node.json("/v1/lookup?consistency=linearizable&key=a%20%26%2B%C3%BC");
    Object::Ptr owners = new Object;
    for (const char* name : {"partition", "epoch", "owners"})
      owners->set(name, body->getArray("keys")->getObject(0)->get(name));
    owners->set("map_epoch", body->get("map_epoch"));
    owners->set("cluster_id", node.json("/cluster")->getObject("cluster")->get("id"));
    expected = text(owners);
    found = text(client->ask(R"({"do":"lookup","key":"a &+ü"})"));
    return found == expected;
  };
  EXPECT_TRUE(eventually(agree)) << found << " differs from " << expected;
  EXPECT_THAT(found, HasSubstr(R"("in_sync":true)"));
}

int putDocument(const TestNode& node, const std::string& target, const std::string& json) {
  return node.send({"PUT", target, json, {{"Content-Type", "application/json"}}}).status;
}

TEST_P(Clients, FollowsAChangeOfOnePartitionAndKeepsTheOthers) {
  const TestNode& node = cluster().node(1);
  const auto client = clientOfAll();
  const auto owners = [&](const std::string& key) {
    return client->ask(R"({"do":"owners","key":")" + key + "\"}");
  };
  const auto replica = owners("user:123")->getArray("replicas")->getElement<std::string>(0);
  const std::string pin = "/v1/partitions/" + owners("user:123")->getValue<std::string>("partition") + "/pin";
  ASSERT_EQ(putDocument(node, pin, R"({"node":")" + replica + "\"}"), 200);
  EXPECT_TRUE(eventually([&] { return owners("user:123")->getValue<std::string>("primary") == replica; }));
  EXPECT_TRUE(eventually([&] { return text(owners("user:124")) == ownersBy(node, "user:124"); }));
  EXPECT_EQ(node.send({.method = "DELETE", .target = pin}).status, 200);
}

TEST_P(Clients, WorksAndRoutesWhileAGroupIsMultiplied) {
  const TestNode& node = cluster().node(1);
  const std::string name =
      "split-" + versionOf(clientOfAll()->ask(R"({"do":"set","key":"split","value":""})"));
  const std::string group = R"(,"group":")" + name + "\"}", target = "/v1/groups/" + name;
  const std::string grants = R"({"do":"grants"})", route = R"({"do":"route","key":"ü")" + group;
  const auto says = [](const auto& client, const std::string& request, const std::string& expected) {
    return eventually([&] { return text(client->ask(request)) == expected; });
  };
  const auto ann = clientOfAll(), bob = clientBeginningWith(cluster().node(3));
  ASSERT_EQ(putDocument(node, target, R"({"partitions":1})") / 100, 2);
  EXPECT_RESPONSE(ann, R"({"do":"work","id":"ann")" + group, R"({"ok":true})");
  ASSERT_TRUE(says(ann, grants, R"({"grants":["partition-0/1"]})"));
  EXPECT_RESPONSE(bob, R"({"do":"work","id":"bob")" + group, R"({"ok":true})");
  EXPECT_TRUE(says(bob, route, R"({"owner":"partition-0 ann"})"));

  ASSERT_EQ(putDocument(node, target + "/partitions/partition-0/pin", R"({"worker":"ann"})"), 200);
  ASSERT_EQ(putDocument(node, target, R"({"partitions":2})"), 200);
  ASSERT_TRUE(eventually([&] { return !node.json(target)->has("splitting_from"); }));
  ASSERT_EQ(putDocument(node, target + "/partitions/partition-1/pin", R"({"worker":"bob"})"), 200);
  EXPECT_TRUE(says(bob, grants, R"({"grants":["partition-1/2"]})"));
  EXPECT_TRUE(says(ann, grants, R"({"grants":["partition-0/2"]})"));
  EXPECT_TRUE(says(bob, route, R"({"owner":"partition-1 bob"})"));
}

TEST_P(Clients, GoesOnWhenItsNodeIsKilledAndComesBack) {
  TestNode& dying = cluster().leader();
  const auto client = clientBeginningWith(dying), follower = clientBeginningWith(dying);
  const std::string types = R"("types":["node_leave","node_rejoin","value_change"])";
  EXPECT_RESPONSE(follower, R"({"do":"follow",)" + types + "}", R"({"ok":true})");
  const auto next = [&] { return follower->ask(R"({"do":"next","wait_ms":50000})"); };
  const auto primary = [&] { return client->ask(R"({"do":"owners","key":"user:123"})"); };
  ASSERT_TRUE(primary()->has("primary"));

  versionOf(client->ask(R"({"do":"set","key":"story","value":"before"})"));
  const Object::Ptr first = next();
  EXPECT_THAT(text(first), HasSubstr(R"("type":"value_change")"));
  dying.kill9();
  const std::string version = versionOf(client->ask(R"({"do":"set","key":"story","value":"after"})"));
  EXPECT_RESPONSE(client, R"({"do":"get","key":"story"})", R"({"value":"after","version":)" + version + "}");
  const std::string two = text(next()) + text(next());  // in the order in which the cluster noticed them
  EXPECT_THAT(two, HasSubstr(R"("type":"node_leave")"));
  EXPECT_THAT(two, HasSubstr(R"("version":)" + version));
  EXPECT_TRUE(eventually([&] { return primary()->getValue<std::string>("primary") != dying.id(); }));

  dying.start();
  EXPECT_THAT(text(next()), HasSubstr(R"("type":"node_rejoin")"));
  EXPECT_TRUE(eventually([&] { return text(primary()) == ownersBy(cluster().node(2), "user:123"); }));
}

TEST_P(Clients, IsNotifiedOfEventsThatAreNotKeptAnyMore) {
  TestCluster small(Settings{{"events.retain", "100"}});
  TestNode& node = small.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  for (int i = 0; i < 100; ++i) ASSERT_EQ(node.put("k", "v").status, 200);
  const auto client = clientOf({node.address()});
  EXPECT_RESPONSE(client, R"({"do":"follow","since":0})", R"({"ok":true})");
  const Object::Ptr gap = client->ask(R"({"do":"next","wait_ms":50000})");
  ASSERT_EQ(gap->optValue<std::string>("type", ""), "gap") << text(gap);
  auto last = gap->getValue<std::uint64_t>("seq");
  for (int i = 0; i < 100; ++i) {
    const Object::Ptr event = client->ask(R"({"do":"next","wait_ms":50000})");
    ASSERT_EQ(event->optValue<std::uint64_t>("seq", 0), ++last) << text(event);
  }
  EXPECT_RESPONSE(client, R"({"do":"next","wait_ms":0})", R"({"type":null})");

  // A reader that begins now gets a response that also describes the older events.
  const auto newcomer = clientOf({node.address()});
  EXPECT_RESPONSE(newcomer, R"({"do":"follow"})", R"({"ok":true})");
  EXPECT_RESPONSE(newcomer, R"({"do":"next","wait_ms":0})", R"({"type":null})");
}

TEST_P(Clients, SaysWhetherAChangeMayHaveHappenedWhenNoNodeResponds) {
  TestCluster frozen;
  TestNode& node = frozen.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  const auto hurried = [](const std::string& address) {
    return connected(GetParam(), {address}, R"(,"timeout_ms":2000)");
  };
  const auto writer = hurried(node.address()), reader = hurried(node.address());
  const auto lonely = hurried("127.0.0.1:" + std::to_string(freePort()));
  writer->ask(R"({"do":"get","key":"k"})");  // Without a recent index, it would not send the write.
  node.process().freeze();
  writer->send(R"({"do":"set","key":"k","value":"v"})");
  reader->send(R"({"do":"get","key":"k"})");
  lonely->send(R"({"do":"set","key":"k","value":"v"})");
  EXPECT_EQ(refusal(writer->answer()), "unreachable, unknown");
  EXPECT_EQ(refusal(reader->answer()), "unreachable, n/a");
  EXPECT_EQ(refusal(lonely->answer()), "unreachable, not_applied");
}

}  // namespace
}  // namespace clusterkit::test
