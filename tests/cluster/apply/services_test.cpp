// Services in the replicated state: registered, checked, gone with their node, and found by name.
#include "cluster/model/services.hpp"

#include <gmock/gmock.h>

#include "cluster/apply/state_fixture.hpp"

namespace clusterkit {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using Want = ServiceQuery::Want;
using Kind = ServiceChange::Kind;

CheckSpec ttl(std::string id) {
  CheckSpec spec;
  spec.id = std::move(id);
  spec.interval = 10s;
  return spec;
}

ServiceRecord web(const NodeId& node, const std::string& id, std::vector<ServiceCheck> checks = {}) {
  ServiceRecord service;
  service.node = node;
  service.spec = {"web", id, "", 8080, {"eu"}, {{"rack", "7"}}};
  service.checks = std::move(checks);
  return service;
}

class Services : public StateFixture {
 protected:
  void SetUp() override {
    ASSERT_TRUE(run(CreateCluster{clusterFacts(), upgraded(1), 1}).applied());
    addActive(2);
  }

  Outcome tell(const NodeId& node, const std::string& check, CheckStatus status, std::string output = "") {
    return run(SetCheckStatuses{node, {{check, status, std::move(output)}}});
  }
  std::vector<std::string> found(Want want = Want::All, std::vector<std::string> tags = {}) const {
    std::vector<std::string> ids;
    for (const ServiceView& one : findInstances(state(), {"web", std::move(tags), {}, want}))
      ids.push_back(one.service->node + "/" + one.service->spec.id);
    return ids;
  }
  std::vector<Kind> changes() const {
    std::vector<Kind> kinds;
    for (const ServiceChange& change : eventsOf<ServiceChange>()) kinds.push_back(change.kind);
    return kinds;
  }
  // A snapshot brings everything back that lookups need.
  void restart() {
    const auto restored = readSnapshot(writeSnapshot(state()));
    ASSERT_TRUE(std::holds_alternative<ClusterState>(restored)) << std::get<SnapshotError>(restored).message;
    EXPECT_EQ(stateHash(std::get<ClusterState>(restored)), stateHash(state()));
    builder_ = StateBuilder(std::get<ClusterState>(restored));
  }
};

TEST_F(Services, AreFoundByNameAndTagOnEveryNode) {
  ASSERT_TRUE(run(RegisterService{web("node-2", "b")}).applied());
  ASSERT_TRUE(run(RegisterService{web("node-1", "b")}).applied());
  ASSERT_TRUE(run(RegisterService{web("node-1", "a")}).applied());
  EXPECT_THAT(changes(), ElementsAre(Kind::Registered));
  EXPECT_THAT(found(), ElementsAre("node-1/a", "node-1/b", "node-2/b"));
  EXPECT_THAT(found(Want::All, {"eu"}), testing::SizeIs(3));
  EXPECT_THAT(found(Want::All, {"eu", "us"}), IsEmpty());
  EXPECT_THAT(findInstances(state(), {"we"}), IsEmpty());
  restart();
  EXPECT_THAT(found(), ElementsAre("node-1/a", "node-1/b", "node-2/b"));
  EXPECT_EQ(listServices(state()).at(0).instances, 3u);
}

TEST_F(Services, AreAsWellAsTheirWorstCheck) {
  ASSERT_TRUE(run(RegisterService{web("node-1", "a", {{ttl("x")}, {ttl("y")}})}).applied());
  EXPECT_THAT(found(Want::PassingOnly), IsEmpty()) << "until its checks say otherwise";
  ASSERT_TRUE(tell("node-1", "x", CheckStatus::Passing).applied());
  EXPECT_THAT(changes(), IsEmpty()) << "the other one is still critical";
  ASSERT_TRUE(tell("node-1", "y", CheckStatus::Warning, "slow").applied());
  EXPECT_THAT(changes(), ElementsAre(Kind::Warning));
  EXPECT_EQ(eventsOf<ServiceChange>()[0].status(), CheckStatus::Warning);
  ASSERT_TRUE(tell("node-1", "y", CheckStatus::Passing).applied());
  EXPECT_THAT(changes(), ElementsAre(Kind::Passing));
  EXPECT_THAT(found(Want::PassingOnly), ElementsAre("node-1/a"));
  ASSERT_TRUE(tell("node-1", "x", CheckStatus::Critical, "connection refused").applied());
  EXPECT_THAT(changes(), ElementsAre(Kind::Failing));
  EXPECT_EQ(findCheck(state(), "node-1", "x")->output, "connection refused");
  restart();
  EXPECT_EQ(findCheck(state(), "node-1", "x")->status, CheckStatus::Critical);
}

TEST_F(Services, RegisteredAgainKeepWhatTheirChecksHaveSaid) {
  ASSERT_TRUE(run(RegisterService{web("node-1", "a", {{ttl("x")}})}).applied());
  ASSERT_TRUE(tell("node-1", "x", CheckStatus::Passing).applied());
  const LogIndex before = changedAt(state(), "web");
  ASSERT_TRUE(run(RegisterService{web("node-1", "a", {{ttl("x")}})}).applied());
  EXPECT_EQ(changedAt(state(), "web"), before) << "nothing is new";
  ServiceRecord moved = web("node-1", "a", {{ttl("x")}});
  moved.spec.port = 9090;
  ASSERT_TRUE(run(RegisterService{moved}).applied());
  EXPECT_THAT(changes(), ElementsAre(Kind::Updated));
  EXPECT_THAT(found(Want::PassingOnly), ElementsAre("node-1/a"));
  moved.spec.service = "api";
  ASSERT_TRUE(run(RegisterService{moved}).applied());
  EXPECT_THAT(found(), IsEmpty()) << "it has another name now";
  EXPECT_EQ(findInstances(state(), {"api"}).size(), 1u);
}

TEST_F(Services, FailAndComeBackWithTheirNode) {
  ASSERT_TRUE(run(RegisterService{web("node-2", "a")}).applied());
  ASSERT_TRUE(run(RegisterService{web("node-2", "b", {{ttl("x")}})}).applied());
  const std::uint64_t hash = state().services.hash();
  ASSERT_TRUE(run(status(2, NodeStatus::Down)).applied());
  EXPECT_THAT(changes(), ElementsAre(Kind::Failing)) << "b was not passing before";
  EXPECT_THAT(found(Want::PassingOnly), IsEmpty());
  EXPECT_EQ(changedAt(state(), "web"), state().appliedIndex);
  EXPECT_EQ(state().services.hash(), hash) << "nothing is written for it";
  ASSERT_TRUE(run(RejoinNode{upgraded(2, 2), {}}).applied());
  EXPECT_THAT(changes(), ElementsAre(Kind::Passing));
  EXPECT_THAT(found(Want::PassingOnly), ElementsAre("node-2/a"));
}

TEST_F(Services, GoWithARemovedNode) {
  ASSERT_TRUE(run(RegisterService{web("node-2", "a", {{ttl("x")}})}).applied());
  const Outcome removed = run(RemoveNode{MemberId(2)});
  ASSERT_TRUE(removed.applied()) << removed.message;
  EXPECT_THAT(changes(), ElementsAre(Kind::Deregistered));
  EXPECT_TRUE(state().services.empty());
  EXPECT_EQ(findCheck(state(), "node-2", "x"), nullptr);
  EXPECT_EQ(changedAt(state(), "web"), state().appliedIndex)
      << "whoever waits for this service has to wake up";
}

TEST_F(Services, AReaderOfOneServiceIsNotWokenByAnother) {
  ASSERT_TRUE(run(RegisterService{web("node-1", "a")}).applied());
  ServiceRecord mail = web("node-1", "m", {{ttl("x")}});
  mail.spec.service = "mail";
  const LogIndex seen = changedAt(state(), "web");
  ASSERT_TRUE(run(RegisterService{mail}).applied());
  ASSERT_TRUE(tell("node-1", "x", CheckStatus::Passing).applied());
  EXPECT_EQ(changedAt(state(), "web"), seen);
  EXPECT_EQ(changedAt(state(), "mail"), state().appliedIndex);
  ASSERT_TRUE(run(DeregisterService{"node-1", "a"}).applied());
  EXPECT_EQ(changedAt(state(), "web"), state().appliedIndex);
}

TEST_F(Services, ChecksOfTheNodeCountForAllItsServices) {
  ASSERT_TRUE(run(RegisterService{web("node-1", "a")}).applied());
  ServiceRecord own;
  own.node = "node-1";
  own.checks = {{ttl("disk"), CheckStatus::Passing}};
  ASSERT_TRUE(run(RegisterService{own}).applied());
  EXPECT_THAT(found(Want::PassingOnly), ElementsAre("node-1/a"));
  ASSERT_TRUE(tell("node-1", "disk", CheckStatus::Critical, "full").applied());
  EXPECT_THAT(changes(), ElementsAre(Kind::Failing));
  EXPECT_THAT(found(Want::PassingOnly), IsEmpty());
  ASSERT_TRUE(run(DeregisterService{"node-1", ""}).applied());
  EXPECT_THAT(changes(), ElementsAre(Kind::Passing));
  EXPECT_EQ(listServices(state()).size(), 1u) << "the node itself is no service";
}

TEST_F(Services, WhatIsWrongChangesNothing) {
  ASSERT_TRUE(run(RegisterService{web("node-1", "a", {{ttl("x")}})}).applied());
  const std::uint64_t hash = state().services.hash();
  const auto refusal = [this](const ServiceRecord& service) { return run(RegisterService{service}).message; };
  EXPECT_EQ(refusal(web("node-9", "a")), "there is no node node-9");
  EXPECT_EQ(refusal(web("node-1", "")), "service web has no id");
  EXPECT_THAT(refusal(web("node-1", "b", {{ttl("x")}})),
              HasSubstr("check x on node node-1 belongs to service a"));
  EXPECT_THAT(refusal(web("node-1", "b", {{ttl("y")}, {ttl("y")}})), HasSubstr("check y is named twice"));
  ServiceCheck tooFast{ttl("y")};
  tooFast.spec.interval = 1ms;
  EXPECT_THAT(refusal(web("node-1", "b", {tooFast})),
              HasSubstr("a time to live is 0 or from 10ms to a year"));
  ServiceRecord port = web("node-1", "b");
  port.spec.port = 65536;
  EXPECT_THAT(refusal(port), HasSubstr("port 65536 is above 65535"));
  EXPECT_EQ(tell("node-1", "x", CheckStatus::Passing, "\xff").code, OutcomeCode::InvalidArgument);
  EXPECT_TRUE(tell("node-1", "gone", CheckStatus::Passing).applied()) << "it may have been removed meanwhile";
  EXPECT_EQ(run(DeregisterService{"node-1", "b"}).code, OutcomeCode::NotFound);
  EXPECT_EQ(state().services.hash(), hash);
}

class ConfiguredServices : public Services {
 protected:
  static NodeSpec withService(int number, std::uint32_t port, std::uint64_t boot = 1) {
    NodeSpec spec = upgraded(number, boot);
    spec.services.push_back({"kv", "", "", port, {"fast"}, {}});
    return spec;
  }
};

TEST_F(ConfiguredServices, ComeAndGoWithTheConfiguration) {
  ASSERT_TRUE(run(AddNode{withService(3, 9000), {}}).applied());
  EXPECT_EQ(eventsOf<ServiceChange>().at(0).spec.id, "node-3") << "as hooks have always known it";
  const auto instances = findInstances(state(), {"kv"});
  ASSERT_EQ(instances.size(), 1u);
  EXPECT_EQ(instances[0].service->spec.id, "kv");
  EXPECT_EQ(addressOf(state(), *instances[0].service), "10.0.0.3:9000");
  ASSERT_TRUE(run(UpdateNode{withService(3, 9001)}).applied());
  EXPECT_THAT(changes(), ElementsAre(Kind::Updated));
  ASSERT_TRUE(run(UpdateNode{upgraded(3)}).applied());
  EXPECT_THAT(changes(), ElementsAre(Kind::Deregistered));
  EXPECT_TRUE(state().services.empty());
}

TEST_F(ConfiguredServices, ThatWereRemovedComeBackWithTheNextRunOfTheNode) {
  ASSERT_TRUE(run(AddNode{withService(3, 9000), {}}).applied());
  EXPECT_EQ(run(RegisterService{web("node-3", "kv")}).code, OutcomeCode::NameTaken);
  ASSERT_TRUE(run(DeregisterService{"node-3", "kv"}).applied());
  ASSERT_TRUE(run(status(3, NodeStatus::Active)).applied());
  EXPECT_THAT(findInstances(state(), {"kv"}), IsEmpty());
  ASSERT_TRUE(run(RejoinNode{withService(3, 9000, 2), {}}).applied());
  EXPECT_EQ(findInstances(state(), {"kv"}).size(), 1u);
}

// Below feature level 1: as version 0.1.0 does it.
class EarlierServices : public StateFixture {
 protected:
  void SetUp() override { create(); }
  static NodeSpec withService(int number, std::uint32_t port) {
    NodeSpec spec = upgraded(number);
    spec.services.push_back({"kv", "", "", port, {"fast"}, {{"rack", "7"}}});
    return spec;
  }
  Kind change() const { return eventsOf<ServiceChange>().at(0).kind; }
};

TEST_F(EarlierServices, CauseEventsAndAreStoredFromTheUpgradeOn) {
  ASSERT_TRUE(run(AddNode{withService(2, 9000), {}}).applied());
  EXPECT_EQ(eventTypes(), (std::vector<std::string>{"node_join", "service_change"}));
  ASSERT_TRUE(run(UpdateNode{withService(2, 9001)}).applied());
  EXPECT_EQ(change(), Kind::Updated);
  ASSERT_TRUE(run(status(2, NodeStatus::Down)).applied());
  EXPECT_EQ(change(), Kind::Failing);
  ASSERT_TRUE(run(RejoinNode{withService(2, 9001), {}}).applied());
  EXPECT_EQ(change(), Kind::Passing);
  EXPECT_TRUE(state().services.empty());
  ASSERT_TRUE(run(UpdateNode{upgraded(1)}).applied());
  ASSERT_TRUE(run(RaiseLevel{1}).applied());
  EXPECT_TRUE(eventsOf<ServiceChange>().empty()) << "everybody knows them";
  EXPECT_EQ(findInstances(state(), {"kv"}).size(), 1u);
  ASSERT_TRUE(run(RemoveNode{MemberId(2)}).applied());
  EXPECT_EQ(change(), Kind::Deregistered);
}

TEST_F(EarlierServices, OneIdOfAServiceIsOnOneNode) {
  NodeSpec second = withService(2, 1);
  second.services[0].id = "a";
  ASSERT_TRUE(run(AddNode{second, {}}).applied());
  NodeSpec third = withService(3, 1);
  third.services[0].id = "a";
  EXPECT_EQ(run(AddNode{third, {}}).code, OutcomeCode::InvalidArgument);
}

}  // namespace
}  // namespace clusterkit
