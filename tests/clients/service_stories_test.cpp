// The stories about registrations, watched lists and elections in a healthy cluster.
#include <Poco/Environment.h>
#include <gmock/gmock.h>

#include <array>

#include "clients/shared_cluster.hpp"

namespace clusterkit::test {
namespace {

const std::string kNoLeader = R"({"lock":null,"value":null})";

TEST_P(Clients, WaitsForItsOwnInstanceAndRegistersItAgain) {
  const auto client = clientOfAll();
  const std::string changed = R"({"do":"tracked","wait_ms":50000})";
  EXPECT_RESPONSE(client, R"({"do":"track","service":"kept"})", kOk);
  EXPECT_THAT(text(client->ask(R"({"do":"tracked"})")), testing::HasSubstr(R"("found":[])"));
  EXPECT_RESPONSE(client, R"({"do":"register","service":"kept","id":"a","port":80,"ttl_ms":3000})", kOk);
  EXPECT_THAT(text(client->ask(changed)), testing::HasSubstr(R"("found":["a:80"])"));

  TestNode& own = cluster().node(1);
  ASSERT_EQ(own.send({"DELETE", "/v1/services/kept/a"}).status, 200);
  EXPECT_TRUE(
      eventually([&] { return own.json("/v1/services/kept?passing")->getArray("instances")->size() == 1; }));

  EXPECT_RESPONSE(client, R"({"do":"deregister","id":"a"})", kOk);
  EXPECT_THAT(own.get("/v1/services/kept").body, testing::HasSubstr(R"("instances":[])"));
}

TEST_P(Clients, DoesNotKeepTheAddressOfACrashedNamesakePassing) {
  const auto survivor = clientOfAll(), namesake = clientOfAll();
  const std::string request = R"({"do":"register","service":"twin","id":"twin","ttl_ms":3000,"port":)";
  EXPECT_RESPONSE(survivor, request + "7001}", kOk);
  EXPECT_RESPONSE(namesake, request + "7002}", kOk);
  namesake->kill();
  EXPECT_TRUE(eventually([] {
    return testing::Value(cluster().node(1).get("/v1/services/twin?passing").body,
                          testing::HasSubstr(R"("port":7001)"));
  }));
  EXPECT_RESPONSE(survivor, R"({"do":"deregister","id":"twin"})", kOk);
}

TEST_P(Clients, LeavesItsInstanceToOtherProcessesOnTheSamePort) {
  TestNode& own = cluster().node(1);
  for (const std::string more : {"}", R"(,"address":"pod","cluster_wide":true})"}) {
    const std::string name = "shared-" + GetParam().name + (more == "}" ? "" : "-wide");
    const std::string request =
        R"({"do":"register","id":"a","port":80,"ttl_ms":600000,"service":")" + name + "\"";
    const std::array processes{clientOfAll(), clientOfAll(), clientOfAll()};
    for (const auto& process : processes) EXPECT_RESPONSE(process, request + more, kOk);
    for (const std::size_t exiting : {0U, 2U, 1U}) {
      EXPECT_EQ(own.json("/v1/services/" + name + "?passing")->getArray("instances")->size(), 1U);
      EXPECT_RESPONSE(processes.at(exiting), R"({"do":"deregister","id":"a"})", kOk);
    }
    EXPECT_THAT(own.get("/v1/services/" + name).body, testing::HasSubstr(R"("instances":[])"));
  }
}

TEST_P(Clients, DeregistersTheInstanceThatACrashedProcessHasShared) {
  const auto crashed = clientOfAll(), successor = clientOfAll();
  const std::string request = R"({"do":"register","service":"restarted","id":"r","port":80,"ttl_ms":1500})";
  EXPECT_RESPONSE(crashed, request, kOk);
  crashed->kill();
  EXPECT_RESPONSE(successor, request, kOk);
  EXPECT_RESPONSE(successor, R"({"do":"deregister","id":"r"})", kOk);
  EXPECT_TRUE(eventually(
      [] { return cluster().node(1).json("/v1/services/restarted")->getArray("instances")->empty(); }));
}

TEST_P(Clients, GivesEachClusterWideInstanceWithoutAnIdItsOwn) {
  const auto client = clientOfAll(), replica = clientOfAll();
  const auto offer = [](const std::string& address) {
    return R"({"do":"offer","service":"api","port":80,"ttl_s":600,"cluster_wide":true,"address":")" +
           address + "\"}";
  };
  const auto listed = [](const std::string& query) {
    std::vector<std::string> ids;
    const auto instances = cluster().node(1).json("/v1/services/api" + query)->getArray("instances");
    for (unsigned i = 0; i < instances->size(); ++i)
      ids.push_back(instances->getObject(i)->getValue<std::string>("id"));
    return ids;
  };
  const std::string withdraw = R"({"do":"withdraw","service":"api"})",
                    longName = std::string(60, 'a') + "." + std::string(62, 'b');
  for (int start = 0; start < 2; ++start) EXPECT_RESPONSE(client, offer("pod-1"), kOk);
  EXPECT_RESPONSE(replica, offer(longName), kOk);
  EXPECT_RESPONSE(client, R"({"do":"report","service":"api","well":true})", kOk);
  EXPECT_THAT(listed("?passing"), testing::ElementsAre("api@pod-1:80"));
  EXPECT_RESPONSE(client, withdraw, R"({"removed":true})");
  EXPECT_RESPONSE(client, withdraw, R"({"removed":false})");
  EXPECT_THAT(listed(""), testing::ElementsAre("api@861800c5ce21c007:80"));

  EXPECT_RESPONSE(client, offer("0.0.0.0"), kOk);
  EXPECT_THAT(listed(""), testing::Contains("api@" + Poco::Environment::nodeName() + ":80"));
  for (const auto* one : {&client, &replica}) EXPECT_RESPONSE(*one, withdraw, R"({"removed":true})");
}

TEST_P(Clients, PassesTheLeadershipOnWithoutShowingAFormerValue) {
  const std::string key = R"("key":"office/)" + GetParam().name + "\"";
  const auto campaign = [&](const std::string& value, int wait) {
    return R"({"do":"campaign","ttl_ms":3600000,)" + key + R"(,"value":")" + value + R"(","wait_ms":)" +
           std::to_string(wait) + "}";
  };
  const auto leading = [](const Poco::JSON::Object::Ptr& victory, const std::string& value) {
    return R"({"lock":)" + victory->optValue<std::string>("lock", "none") + R"(,"value":")" + value + "\"}";
  };
  const std::string leader = R"({"do":"leader",)" + key + "}",
                    observed = R"({"do":"observed","wait_ms":50000})";
  const auto ann = clientOfAll(), bob = clientBeginningWith(cluster().node(2));
  ASSERT_EQ(cluster().node(1).put("office/" + GetParam().name, "no leader").status, 200);
  EXPECT_RESPONSE(ann, leader, kNoLeader);
  EXPECT_RESPONSE(ann, R"({"do":"observe",)" + key + "}", kOk);
  EXPECT_RESPONSE(ann, observed, kNoLeader);

  const std::string first = leading(ann->ask(campaign("ann", 50000)), "ann");
  EXPECT_RESPONSE(ann, observed, first);
  EXPECT_RESPONSE(bob, campaign("bob", 100), R"({"lock":null})");
  EXPECT_RESPONSE(bob, leader, first);

  bob->send(campaign("bob", 50000));
  EXPECT_RESPONSE(ann, R"({"do":"resign"})", kOk);
  const std::string second = leading(bob->answer(), "bob");
  std::string state = text(ann->ask(observed));
  if (state == kNoLeader) state = text(ann->ask(observed));
  EXPECT_EQ(state, second);
  EXPECT_RESPONSE(ann, R"({"do":"leads"})", R"({"leads":false})");
  EXPECT_EQ(refusal(ann->ask(R"({"do":"fenced","key":"work","value":"x"})")), "fenced, not_applied");

  EXPECT_RESPONSE(bob, R"({"do":"resign"})", kOk);
  EXPECT_RESPONSE(ann, observed, kNoLeader);
  EXPECT_EQ(cluster().node(1).value("office/" + GetParam().name), std::nullopt);
}

}  // namespace
}  // namespace clusterkit::test
