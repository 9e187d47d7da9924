// A change wakes the blocking queries that it concerns, and no others.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "api/support/fake_services.hpp"
#include "api/support/wake_rig.hpp"
#include "cluster/model/services.hpp"
#include "consul/api.hpp"

namespace clusterkit::consul {
namespace {

using http::Method;
using http::test::FakeCluster;
using http::test::WakeRequest;

class ConsulWakeUps : public testing::Test {
 protected:
  ConsulWakeUps() { cluster_.upgrade(); }

  // `service` is the one that the query shows, if any.
  void block(const std::string& target, const std::string& service = "") {
    rig_.watch([=, this] {
      WakeRequest request{"/v1/" + target + (target.contains('?') ? "&" : "?") + "wait=1m"};
      for (const http::Header& header : rig_.respondTo(request).headers)
        if (header.name == "X-Consul-Index") request.target += "&index=" + header.value;
      const auto isAbsent = [=, this] { return spellingsOf(*cluster_.state(), service).empty(); };
      if (!service.empty() && isAbsent()) request.mayKeepWaiting = isAbsent;
      return request;
    });
  }
  std::string put(const std::string& target, const std::string& body = "") {
    return std::string(rig_.respondTo({"/v1/" + target, Method::put, body}).body.view());
  }
  void blockOnKeysAndServices() {
    for (const char* target : {"kv/app/a", "kv/app/?recurse", "kv/app/b?keys"}) block(target);
    block("health/service/WEB", "web");
    block("catalog/service/db", "db");
  }
  void changeSomething(std::mt19937_64& random);

  FakeCluster cluster_{FakeCluster::Start::ThreeNodes, FakeCluster::Answers::AtOnce};
  http::test::FakeServices services_{cluster_};
  Api api_{cluster_, services_, {}, std::make_shared<http::AccessControl>()};
  http::test::WakeRig rig_{cluster_, api_};
};

TEST_F(ConsulWakeUps, VisitNobodyAfterChangesOfOtherKeysAndServices) {
  put("kv/app/b");
  put("agent/service/register", R"({"Name":"gone"})");
  put("agent/service/deregister/gone");
  put("kv/app/a");
  blockOnKeysAndServices();
  rig_.settle();
  put("kv/other");
  ASSERT_EQ(rig_.settle(), 5U);
  for (int i = 0; i < 20; ++i) put("kv/app", std::to_string(i));
  cluster_.apply(SetValue{"app/a", "", {}});
  put("agent/service/register", R"({"Name":"webs"})");
  EXPECT_EQ(rig_.settle(), 0U);
  put("kv/app/a", "new");
  EXPECT_EQ(rig_.settle(), 2U);
}

void ConsulWakeUps::changeSomething(std::mt19937_64& random) {
  const auto oneOf = [&](std::initializer_list<const char*> all) {
    return std::string(all.begin()[random() % all.size()]);
  };
  const std::string key = "kv/" + oneOf({"app", "app/a", "app/b", "app/bb", "other"}), id = oneOf({"x", "y"});
  const std::string name = oneOf({"web", "Web", "db"}), result = oneOf({"pass", "fail"});
  const NodeStatus status = random() % 2 == 0 ? NodeStatus::Active : NodeStatus::Suspect;
  const auto state = cluster_.state();
  const std::string session = state->sessions.empty() ? "" : state->sessions.first()->key;
  const std::vector<std::function<void()>> changes = {
      [&] { put(key, id); },
      [&] { put(key + "?acquire=" + session); },
      [&] {
        rig_.respondTo({"/v1/" + key + oneOf({"", "?recurse"}), Method::del});
      },
      [&] {
        put("agent/service/register",
            R"({"Check":{"TTL":"1h"},"Name":")" + name + R"(","ID":")" + id + "\"}");
      },
      [&] { put("agent/service/deregister/" + id); },
      [&] { put("agent/check/" + result + "/service:" + id); },
      [&] {
        cluster_.apply(RegisterService{{.node = "node-2", .spec = {name, id, "", 0, {}, {}}}});
      },
      [&] {
        cluster_.apply(DeregisterService{"node-2", id});
      },
      [&] {
        cluster_.apply(SetNodeStatus{MemberId(2), 0, status, {}, {}, state->mapEpoch()});
      },
      [&] { put(session.empty() ? "session/create" : "session/destroy/" + session, R"({"Checks":[]})"); },
      [&] { put("event/fire/" + id); },
      [&] {
        rig_.respondTo({"/v1/query", Method::post,
                        R"({"Service":{"Service":"web"},"Name":"q)" + std::to_string(random()) + "\"}"});
      }};
  changes[random() % changes.size()]();
}

TEST_F(ConsulWakeUps, RespondAsIfEverybodyWereVisitedAfterEveryChange) {
  blockOnKeysAndServices();
  for (const char* target : {"catalog/services", "catalog/nodes", "health/state/any", "health/service/consul",
                             "session/list", "event/list?name=x", "query"})
    block(target);
  std::mt19937_64 random(1);
  for (int step = 0; step < 500 && !HasFailure(); ++step) {
    SCOPED_TRACE("step " + std::to_string(step));
    for (std::uint64_t changes = 1 + random() % 3; changes > 0; --changes) changeSomething(random);
    if (step == 400) cluster_.apply(SetNodeStatus{MemberId(2), 0, NodeStatus::Down, {}, {}, {}});
    rig_.settle();
  }
  EXPECT_THAT(rig_.silentTargets(), testing::IsEmpty());
}

}  // namespace
}  // namespace clusterkit::consul
