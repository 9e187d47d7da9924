// An instance that several processes keep registered.
#include "cluster/apply/application_fixture.hpp"
#include "cluster/model/service_maintenance.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit {
namespace {

class SharedInstance : public ApplicationFixture {
 protected:
  using Runs = std::vector<std::uint64_t>;

  SharedInstance() { found(1, kServiceRunsLevel); }

  void add(Runs runs, std::uint32_t port = 80, Duration ttl = 10s) {
    CheckSpec check;
    check.id = "heartbeat";
    check.interval = ttl;
    must(RegisterService{{.node = "node-2",
                          .spec = {"web", "a", "pod", port, {}, {}},
                          .checks = {{check, CheckStatus::Passing}},
                          .clusterWide = true,
                          .runs = std::move(runs)}});
  }
  void close(std::uint64_t run) { must(DeregisterService{"node-2", "a", "web", run}); }
  std::optional<Runs> runs() const {
    const auto instances = findInstances(state(), {"web"});
    return instances.empty() ? std::nullopt : std::optional(instances.front().service->runs);
  }
};

TEST_F(SharedInstance, StaysUntilItsLastRunHasDeregistered) {
  for (const std::uint64_t run : {1U, 2U, 3U, 2U}) add({run});
  EXPECT_THAT(eventsOf<ServiceChange>(), testing::IsEmpty());
  for (const std::uint64_t run : {3U, 1U, 1U}) close(run);
  EXPECT_THAT(eventsOf<ServiceChange>(), testing::IsEmpty());
  EXPECT_EQ(runs(), Runs{2});
  close(2);
  EXPECT_EQ(runs(), std::nullopt);
}

TEST_F(SharedInstance, IsRemovedByADeregistrationWithoutARun) {
  add({1});
  add({2});
  close(0);
  EXPECT_EQ(runs(), std::nullopt);
}

TEST_F(SharedInstance, BelongsOnlyToTheRegistrationThatHasReplacedIt) {
  add({1});
  add({2}, 81);
  close(1);
  EXPECT_EQ(runs(), Runs{2});
  add({3}, 81, 0s);
  EXPECT_EQ(runs(), Runs{3}) << "nothing would show that the other run has crashed";
  add({}, 81);
  close(3);
  EXPECT_EQ(runs(), Runs{});
}

TEST_F(SharedInstance, KeepsItsRunsWhenItMoves) {
  add({1});
  add({2});
  setStatus(2, NodeStatus::Down);
  close(1);
  EXPECT_EQ(runs(), Runs{2});
  close(2);
  EXPECT_EQ(runs(), std::nullopt);
}

TEST_F(SharedInstance, TakesTheRunsThatItsNodeAddsAndEnds) {
  add({});
  must(SetCheckStatuses{.node = "node-2", .runs = {{"a", 1}, {"a", 1}, {"a", 2}, {"a", 0, true}, {"b", 3}}});
  must(SetCheckStatuses{.node = "node-1", .runs = {{"a", 2, true}}});
  EXPECT_EQ(runs(), (Runs{1, 2}));
  must(SetCheckStatuses{.node = "node-2", .runs = {{"a", 1, true}, {"a", 2, true}}});
  EXPECT_EQ(runs(), std::nullopt);
}

TEST_F(SharedInstance, ForgetsTheOldestRunAtTheLimit) {
  for (std::uint64_t run = 1; run <= kMaxServiceRuns + 1; ++run) add({run});
  must(SetCheckStatuses{.node = "node-2", .runs = {{"a", 1}}});
  EXPECT_EQ(runs()->size(), kMaxServiceRuns);
  EXPECT_EQ(runs()->front(), 2U);
}

class InstanceInMaintenance : public SharedInstance {
 protected:
  InstanceInMaintenance() {
    add({1});
    setMaintenance(true);
  }

  static ServiceCheck checkWithId(const std::string& id) {
    ServiceCheck check;
    check.spec.id = id;
    return check;
  }
  ServiceRecord instance() const { return *findInstances(state(), {"web"}).at(0).service; }
  CheckStatus status() const { return findInstances(state(), {"web"}).at(0).status; }
  RegisterService maintenance(bool enable) const {
    ServiceRecord service = instance();
    dropCheck(service, maintenanceCheckId("a"));
    if (enable) attachCheck(service, checkWithId(maintenanceCheckId("a")));
    return {service, service.changedAt.value};
  }
  void setMaintenance(bool enable) { must(maintenance(enable)); }
};

TEST_F(InstanceInMaintenance, StaysCriticalAcrossRestartsUntilItIsResumed) {
  close(1);
  add({2});
  must(SetCheckStatuses{.node = "node-2", .runs = {{"a", 2, true}}});
  add({3}, 81);
  EXPECT_EQ(status(), CheckStatus::Critical);
  setMaintenance(false);
  EXPECT_EQ(status(), CheckStatus::Passing);
  close(3);
  EXPECT_EQ(runs(), std::nullopt);
}

TEST_F(InstanceInMaintenance, IsRemovedByAResumeWhileItsProgramIsGone) {
  close(1);
  must(SetCheckStatuses{"node-2", {{"heartbeat", CheckStatus::Passing, "a late result"}}});
  setMaintenance(true);
  setStatus(2, NodeStatus::Down);
  setMaintenance(false);
  EXPECT_EQ(runs(), std::nullopt);
  ASSERT_EQ(eventsOf<ServiceChange>().size(), 1U);
  EXPECT_EQ(eventsOf<ServiceChange>().front().kind, ServiceChange::Kind::Deregistered);
}

TEST_F(InstanceInMaintenance, IsNotRemovedByAResumeThatItsRegistrationOvertakes) {
  close(1);
  const RegisterService resume = maintenance(false);
  add({2});
  EXPECT_EQ(run(resume).code, OutcomeCode::VersionConflict);
  EXPECT_EQ(runs(), Runs{2});
}

TEST_F(InstanceInMaintenance, IsNotRemovedByAnExpiryThatItsMaintenanceOvertakes) {
  const auto expiry = [this] {
    return RegisterService{closedInstance(instance()), instance().changedAt.value};
  };
  setMaintenance(false);
  const RegisterService early = expiry();
  setMaintenance(true);
  EXPECT_EQ(run(early).code, OutcomeCode::VersionConflict);
  setMaintenance(false);
  must(expiry());
  EXPECT_EQ(runs(), std::nullopt);
}

TEST_F(InstanceInMaintenance, IsRemovedByADeregistrationWithoutARun) {
  close(1);
  close(0);
  EXPECT_EQ(runs(), std::nullopt);
}

TEST_F(InstanceInMaintenance, NeverTakesTheCheckOfAnotherInstance) {
  must(RegisterService{
      {.node = "node-2", .spec = {"db", "b", "", 0, {}, {}}, .checks = {checkWithId(closedCheckId("a"))}}});
  close(1);
  EXPECT_EQ(runs(), std::nullopt);
  EXPECT_NE(findCheck(state(), "node-2", closedCheckId("a")), nullptr);
}

TEST_F(InstanceInMaintenance, CountsAsFailedWhileAFollowedProgramIsGone) {
  RebalancePolicy policy = *state().rebalancePolicy;
  policy.follow = "web";
  must(SetRebalancePolicy{policy});
  close(1);
  EXPECT_EQ(state().findNode("node-2")->application, ApplicationStatus::Failed);
  add({2});
  EXPECT_EQ(state().findNode("node-2")->application, ApplicationStatus::Maintenance);
}

}  // namespace
}  // namespace clusterkit
