// What outlives a node that is drained, fails or is removed.
#include "cluster/apply/application_fixture.hpp"
#include "cluster/model/service_moves.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit {
namespace {

class ReplacedNodes : public ApplicationFixture {
 protected:
  // Registers a passing, cluster-wide instance at node 2.
  void add(const std::string& name, CheckKind kind, const std::string& target = "") {
    CheckSpec check;
    check.id = name;
    check.kind = kind;
    check.target = target;
    check.interval = 10s;
    if (kind != CheckKind::Ttl) check.timeout = 1s;
    must(RegisterService{{.node = "node-2",
                          .spec = {name, name, "pod", 80, {}, {}},
                          .checks = {{check, CheckStatus::Passing}},
                          .clusterWide = true}});
  }
  std::string where(const std::string& name) const {
    std::string all;
    for (const ServiceView& one : findInstances(state(), {name}))
      all += one.service->node + " " + std::string(toString(one.status));
    return all;
  }
  void removeAutomatically(int number) {
    must(RemoveNode{.member = member(number), .ifAbsentIn = state().findNode(idOf(number))->incarnation});
  }
};

TEST_F(ReplacedNodes, MovesInstancesWithinTheZoneWhenTheirNodeFails) {
  for (const FeatureLevel level : {7U, kMovedStatusLevel}) {
    found(1, level);
    add("tcp", CheckKind::Tcp, "pod:80");
    add("ttl", CheckKind::Ttl);
    setStatus(2, NodeStatus::Suspect);
    EXPECT_EQ(where("ttl"), "node-2 passing");
    setStatus(2, NodeStatus::Down);
    EXPECT_EQ(where("tcp"), "node-4 passing");
    EXPECT_EQ(where("ttl"), level == 7 ? "node-4 critical" : "node-4 passing");
    EXPECT_EQ(movedSince(*findService(state(), "node-4", "ttl"), "ttl").has_value(), level != 7);
  }
}

TEST_F(ReplacedNodes, KeepsTheTimeOfTheFirstMoveUntilACheckHasAResult) {
  found(1, kMovedStatusLevel);
  add("ttl", CheckKind::Ttl);
  const auto moved = [this] { return *findInstances(state(), {"ttl"}).at(0).service; };
  setStatus(2, NodeStatus::Down);
  const WallTime first = state().lastStamp;
  setStatus(4, NodeStatus::Down);
  ServiceRecord returning = moved();
  assignToNode(returning, returning.node == "node-1" ? "node-3" : "node-1");
  must(RegisterService{returning, returning.changedAt.value});
  ASSERT_GT(state().lastStamp, first);
  EXPECT_EQ(movedSince(moved(), "ttl"), first);
  must(SetCheckStatuses{returning.node, {{"ttl", CheckStatus::Passing, ""}}});
  EXPECT_EQ(movedSince(moved(), "ttl"), std::nullopt);
  EXPECT_THAT(eventsOf<ServiceChange>(), testing::IsEmpty());
}

TEST_F(ReplacedNodes, DeregistersAClusterWideInstanceThatHasMovedMeanwhile) {
  found(1, kMovedDeregistrationLevel);
  add("ttl", CheckKind::Ttl);
  setStatus(2, NodeStatus::Down);
  EXPECT_EQ(run(DeregisterService{"node-2", "ttl"}).code, OutcomeCode::NotFound);
  EXPECT_EQ(run(DeregisterService{"node-2", "ttl", "other"}).code, OutcomeCode::NotFound);
  must(DeregisterService{"node-2", "ttl", "ttl"});
  EXPECT_EQ(where("ttl"), "");
}

TEST_F(ReplacedNodes, AnnouncesAMoveAsOneUpdateFromLevel6) {
  const auto changes = [this] {
    std::string all;
    for (const ServiceChange& one : eventsOf<ServiceChange>()) all += std::string(toString(one.kind)) + " ";
    return all;
  };
  for (const FeatureLevel level : {5U, 6U}) {
    const std::string expected = level == 5 ? "deregistered registered " : "updated ";
    found(1, level);
    add("tcp", CheckKind::Tcp, "pod:80");
    setStatus(2, NodeStatus::Down);
    EXPECT_EQ(changes(), expected);
    ServiceRecord service = *findService(state(), "node-4", "tcp");
    EXPECT_EQ(service.formerNodes.empty(), level == 5);
    assignToNode(service, "node-1");
    must(RegisterService{service});
    EXPECT_EQ(changes(), expected);
    EXPECT_EQ(where("tcp"), "node-1 passing");
  }
}

TEST_F(ReplacedNodes, AnnouncesThePreviousNodeAndANewStatusFromLevel7) {
  const auto changes = [this] {
    std::string all;
    for (const ServiceChange& one : eventsOf<ServiceChange>())
      all += one.spec.id + " " + std::string(toString(one.kind)) + " (" + one.previousNode + ") ";
    return all;
  };
  for (const FeatureLevel level : {6U, 7U}) {
    found(1, level);
    add("tcp", CheckKind::Tcp, "pod:80");
    add("ttl", CheckKind::Ttl);
    setStatus(2, NodeStatus::Down);
    EXPECT_EQ(changes(), level == 6 ? "tcp updated () ttl updated () "
                                    : "tcp updated (node-2) ttl updated (node-2) ttl failing () ");
    ServiceRecord service = *findService(state(), "node-4", "ttl");
    assignToNode(service, "node-1");
    service.checks.at(0).status = CheckStatus::Passing;
    must(RegisterService{service});
    EXPECT_EQ(changes(), level == 6 ? "ttl updated () " : "ttl updated (node-4) ttl passing () ");
  }
}

TEST_F(ReplacedNodes, ExpectsAFormerNodeOnlyForSomeTimeAfterAPlannedStop) {
  for (const std::string cause : {"crash", "stop", "drain"}) {
    SCOPED_TRACE(cause);
    found(1);
    add("tcp", CheckKind::Tcp, "pod:80");
    if (cause == "stop") must(AnnounceStop{member(2), state().findNode("node-2")->spec.boot});
    if (cause == "drain") must(DrainNode{member(2)});
    setStatus(2, cause == "drain" ? NodeStatus::Left : NodeStatus::Down);
    const ServiceRecord& service = *findService(state(), "node-4", "tcp");
    const WallTime end = state().findNode("node-2")->absentSince + kPlannedAbsenceTimeout;
    EXPECT_EQ(expectsFormerNode(state(), service, end - 1s), cause != "crash");
    EXPECT_FALSE(expectsFormerNode(state(), service, end));
  }
}

TEST_F(ReplacedNodes, RemembersEachFormerNodeUntilTheInstanceReturnsOrTheNodeIsRemoved) {
  found(1);
  add("tcp", CheckKind::Tcp, "pod:80");
  for (const int number : {2, 4}) setStatus(number, NodeStatus::Down);
  ServiceRecord service = *findInstances(state(), {"tcp"}).at(0).service;
  EXPECT_EQ(service.formerNodes, (Nodes{"node-2", "node-4"}));
  assignToNode(service, "node-4");
  EXPECT_EQ(service.formerNodes, Nodes{"node-2"});
  EXPECT_TRUE(awaitsFormerNode(state(), service));
  removeAutomatically(2);
  EXPECT_FALSE(awaitsFormerNode(state(), service));
}

TEST_F(ReplacedNodes, AvoidsNodesThatDrainOrHaveTheId) {
  found(1);
  add("ttl", CheckKind::Ttl);
  must(DrainNode{member(4)});
  must(RegisterService{{.node = "node-1", .spec = {"other", "ttl", "", 80, {}, {}}}});
  must(RemoveNode{member(2)});
  EXPECT_EQ(where("ttl"), "node-3 passing");
}

TEST_F(ReplacedNodes, LeavesInstancesThatBelongToTheirMachine) {
  found(1);
  must(SetRebalancePolicy{{.handoff = HandoffMode::Safe, .follow = "followed"}});
  add("followed", CheckKind::Tcp, "pod:80");
  add("script", CheckKind::Script, "/bin/true");
  add("loopback", CheckKind::Http, "http://localhost/up");
  setStatus(2, NodeStatus::Down);
  for (const char* name : {"followed", "script", "loopback"})
    EXPECT_EQ(where(name), "node-2 critical") << name;
}

TEST_F(ReplacedNodes, LeavesAnInstanceAtALoopbackAddressOnItsMachine) {
  found(1);
  NodeSpec remote = state().findNode("node-2")->spec;
  remote.httpAddress = "192.0.2.2:8080";
  must(UpdateNode{remote});
  add("local", CheckKind::Tcp, "127.0.0.1:80");
  ServiceRecord local = *findService(state(), "node-2", "local");
  local.spec.address = "127.0.0.1";
  must(RegisterService{local});
  setStatus(2, NodeStatus::Down);
  EXPECT_EQ(where("local"), "node-2 critical");
}

TEST_F(ReplacedNodes, BehavesAsReleasedBelowLevel5) {
  found(1, 4);
  add("tcp", CheckKind::Tcp, "pod:80");
  for (const int number : {2, 3}) setStatus(number, NodeStatus::Down);
  EXPECT_EQ(where("tcp"), "node-2 critical");
  removeAutomatically(3);
  EXPECT_FALSE(state().departed.find("node-3")->automatic);
  must(RaiseLevel{5});
  removeAutomatically(2);
  EXPECT_EQ(where("tcp"), "node-4 critical");
  EXPECT_TRUE(state().departed.find("node-2")->automatic);
}

TEST_F(ReplacedNodes, DoesNotTrustTheApplicationOfANodeThatReturnsAfterItsRemoval) {
  found(1);
  for (const int number : {1, 2, 3, 4}) start(number);
  move(1, 2);
  write();
  setStatus(2, NodeStatus::Down);
  move(1, 3);
  write();
  removeAutomatically(2);
  for (const int number : {1, 3}) setStatus(number, NodeStatus::Down);
  join(2);
  start(2);
  EXPECT_TRUE(isOffline());
  EXPECT_FALSE(copies().isWhole(member(2)));
  EXPECT_THAT(mergeSources(state(), kPartition), testing::IsEmpty());
}

}  // namespace
}  // namespace clusterkit
