#include "node/member_machines.hpp"

#include <gtest/gtest.h>

#include "cluster/apply/state_fixture.hpp"
#include "support/held_workers.hpp"
#include "support/simulated_loop.hpp"

namespace clusterkit {
namespace {

using http::Machine;

class MemberMachinesTest : public StateFixture {
 protected:
  static NodeSpec at(int number, const std::string& host) {
    NodeSpec spec = nodeSpec(number);
    spec.version = versionWithLevel("1.0.0", kNewestLevel);
    spec.httpAddress = host + ":8080";
    spec.transportAddress = host + ":9080";
    return spec;
  }
  void apply(CommandBody command) {
    ASSERT_TRUE(run(std::move(command)).applied());
    machines_.onState(state(), {});
  }
  void createWithPod() {
    names_["pod"] = "10.0.0.2";
    apply(CreateCluster{.facts = clusterFacts(),
                        .firstNode = at(1, "[fd00:0::1]"),
                        .level = kNewestLevel,
                        .accessProtected = true});
    apply(AddNode{at(2, "pod"), now_});
  }
  void passSeconds(int seconds) {
    for (; seconds > 0; --seconds) {
      workers_.runAll();
      scheduler_.runFor(1s);
    }
  }

  Scheduler scheduler_{1};
  SimulatedLoop loop_{scheduler_};
  test::HeldWorkers workers_;
  std::map<std::string, std::string> names_;
  int lookups_ = 0;
  MemberMachines machines_{
      loop_, workers_, {{"10.0.0.7", 8080}}, [this](const std::string& host, const std::atomic<bool>&) {
        ++lookups_;
        return names_.contains(host) ? std::vector{names_[host]} : std::vector<std::string>();
      }};
};

TEST_F(MemberMachinesTest, SeedsCountUntilTheMembersAreKnown) {
  EXPECT_EQ(machines_.machineOf("::ffff:10.0.0.7"), Machine::Member);
  createWithPod();
  EXPECT_EQ(machines_.machineOf("fd00::1"), Machine::Member);
  EXPECT_EQ(machines_.machineOf("10.0.0.2"), Machine::Unknown);
  passSeconds(1);
  EXPECT_EQ(machines_.machineOf("10.0.0.2"), Machine::Member);
  EXPECT_EQ(machines_.machineOf("10.0.0.7"), Machine::Stranger);
}

TEST_F(MemberMachinesTest, FollowsANameServerThatLearnsAnAddressLate) {
  createWithPod();
  passSeconds(5);
  names_["pod"] = "10.0.0.3";
  passSeconds(5);
  EXPECT_EQ(machines_.machineOf("10.0.0.3"), Machine::Member);
  EXPECT_EQ(machines_.machineOf("10.0.0.2"), Machine::Stranger);
}

TEST_F(MemberMachinesTest, OnlyALiveMemberKeepsItsAddressWithoutAName) {
  createWithPod();
  passSeconds(1);
  names_.clear();
  passSeconds(100);
  EXPECT_EQ(machines_.machineOf("10.0.0.2"), Machine::Member);
  const NodeRecord& pod = *state().findNode(at(2, "pod").member);
  apply(SetNodeStatus{pod.spec.member, pod.incarnation, NodeStatus::Down, now_, {}, state().mapEpoch()});
  passSeconds(2);
  EXPECT_EQ(machines_.machineOf("10.0.0.2"), Machine::Stranger);
}

TEST_F(MemberMachinesTest, TrustsARecordedSourceAlsoWhileItsNodeIsDown) {
  createWithPod();
  passSeconds(1);
  apply(SetSourceAddresses{MemberId(2), 1, {"10.0.0.92"}});
  apply(status(2, NodeStatus::Down));
  EXPECT_EQ(machines_.machineOf("::ffff:10.0.0.92"), Machine::Member);
  apply(SetSourceAddresses{MemberId(2), 1, {}});
  EXPECT_EQ(machines_.machineOf("10.0.0.92"), Machine::Stranger);
}

TEST_F(MemberMachinesTest, AnnouncesAMembersAddressesOnceTheyAreLookedUp) {
  createWithPod();
  std::optional<std::vector<std::string>> addresses = machines_.addressesOf(at(2, "pod"));
  EXPECT_EQ(addresses, std::nullopt);
  machines_.onChange([&] { addresses = machines_.addressesOf(at(2, "pod")); });
  passSeconds(1);
  EXPECT_EQ(addresses, std::vector<std::string>{"10.0.0.2"});
  EXPECT_EQ(machines_.sample(2), (std::vector<std::string>{"fd00::1", "10.0.0.2"}));
  EXPECT_EQ(machines_.sample(1).size(), 1U);
}

TEST_F(MemberMachinesTest, StartsNoLookupAfterItsStop) {
  createWithPod();
  machines_.stop();
  passSeconds(5);
  EXPECT_EQ(lookups_, 0);
}

TEST_F(MemberMachinesTest, LooksUpOnceAMinuteAndStopsWithTheProtection) {
  createWithPod();
  passSeconds(200);
  lookups_ = 0;
  passSeconds(600);
  EXPECT_NEAR(lookups_, 10, 1);
  apply(SetAccess{false});
  passSeconds(1);
  lookups_ = 0;
  passSeconds(600);
  EXPECT_EQ(lookups_, 0);
}

}  // namespace
}  // namespace clusterkit
