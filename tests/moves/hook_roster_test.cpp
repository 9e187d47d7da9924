#include "moves/hook_roster.hpp"

#include "moves/tracked_fixture.hpp"

namespace clusterkit {
namespace {

// The roster belongs to node 1. The other two nodes run the program "store".
class HookRosterTest : public TrackedFixture {
 protected:
  static constexpr Duration kLease = 2500ms;

  void SetUp() override {
    bootstrap(3, owners({1, 2, 3}));
    startProgram(2);
    startProgram(3);
  }
  HookRun program(const std::string& name, const std::string& id) const {
    return {.hook = hookNameOfProgram(name), .run = id, .handled = {}, .missed = {}, .seenAt = clock_};
  }
  std::optional<SetDataHooks> commandFor(const std::vector<HookRun>& runs) {
    roster_->update(state(), runs, kLease, clock_);
    return roster_->takeCommand();
  }
  void agreeOn(const std::vector<HookRun>& runs) {
    if (const auto command = commandFor(runs)) must(*command);
    EXPECT_FALSE(commandFor(runs));
  }
  bool isAdmitted(const HookRun& one) const {
    return roster_->admittedAt(runNumber(state(), one.hook, one.run)).has_value();
  }
  // Returns each hook of node 1 with the number of its runs.
  Lines recorded() const {
    Lines lines;
    for (const HookRecord& hook : node(1).dataHooks)
      lines.push_back(programOfHook(hook.name).value_or(hook.name) + " " + std::to_string(hook.runs.size()));
    return lines;
  }
  void restartNode() {
    must(RejoinNode{newestSpec(1, 2), {}});
    roster_.emplace(NodeRun{member(1), 2});
  }

  std::optional<HookRoster> roster_{NodeRun{member(1), 1}};
  MonotonicTime clock_{1h};
};

TEST_F(HookRosterTest, AdmitsARunOnlyOnceTheStateHasIt) {
  const HookRun store = program("store", "a");
  const auto command = commandFor({store});
  ASSERT_TRUE(command);
  EXPECT_FALSE(isAdmitted(store));
  EXPECT_FALSE(roster_->isCurrent());
  must(*command);
  EXPECT_FALSE(commandFor({store}));
  EXPECT_EQ(roster_->admittedAt(runNumber(state(), store.hook, store.run)), state().appliedIndex);
  EXPECT_TRUE(roster_->isCurrent());
}

TEST_F(HookRosterTest, KeepsASilentProgramAsDownButForgetsASinkAndATool) {
  const HookRun store = program("store", "a");
  agreeOn({store});
  agreeOn({store, program("tool", "t"), {.hook = "sink", .run = "1", .handled = {}, .missed = {}}});
  EXPECT_EQ(recorded(), (Lines{"store 1", "tool 1", "sink 1"}));
  agreeOn({});
  EXPECT_EQ(recorded(), Lines{"store 0"});
}

TEST_F(HookRosterTest, AdmitsNoRunWhileACommandThatOmitsItMayStillBeApplied) {
  const HookRun store = program("store", "a");
  agreeOn({store});
  const auto delayed = commandFor({});
  const auto voiding = commandFor({store});
  ASSERT_TRUE(delayed && voiding);
  EXPECT_FALSE(isAdmitted(store));
  must(*voiding);
  EXPECT_EQ(run(*delayed).code, OutcomeCode::StaleNode);
  agreeOn({store});
  EXPECT_TRUE(isAdmitted(store));
}

TEST_F(HookRosterTest, AwaitsTheProgramForOneLeaseAfterTheNodeHasRestarted) {
  agreeOn({program("store", "a")});
  restartNode();
  EXPECT_FALSE(commandFor({}));
  clock_ += kLease;
  agreeOn({});
  EXPECT_EQ(recorded(), Lines{"store 0"});
}

TEST_F(HookRosterTest, AdmitsTheSameRunWithoutACommandAfterTheNodeHasRestarted) {
  const HookRun store = program("store", "a");
  agreeOn({store});
  restartNode();
  EXPECT_FALSE(commandFor({store}));
  EXPECT_TRUE(isAdmitted(store));
}

TEST_F(HookRosterTest, HoldsANewNameBackUntilTheOldProgramIsKnownToBeDown) {
  const HookRun killed = program("store", "a");
  agreeOn({killed});
  clock_ += 1s;
  EXPECT_FALSE(commandFor({killed, program("renamed", "b")}));
  agreeOn({program("renamed", "b")});
  EXPECT_EQ(recorded(), Lines{"renamed 1"});
}

TEST_F(HookRosterTest, AddsASecondProgramOnceTheFirstHasReportedAgain) {
  agreeOn({program("store", "a")});
  clock_ += 1s;
  agreeOn({program("store", "a"), program("tool", "t")});
  EXPECT_EQ(recorded(), (Lines{"store 1", "tool 1"}));
}

TEST_F(HookRosterTest, AdoptsARunFromBeforeTheClusterRecordedHooks) {
  RebalancePolicy policy;
  policy.handoff = HandoffMode::Safe;
  must(SetRebalancePolicy{policy});
  EXPECT_FALSE(commandFor({program("store", "a")}));
  must(SetRebalancePolicy{});
  const auto command = commandFor({program("store", "a")});
  ASSERT_TRUE(command);
  EXPECT_EQ(command->adopted.size(), 1u);
}

TEST_F(HookRosterTest, RecordsASinkWithAcknowledgedHandoffsOnlyBesideAProgram) {
  RebalancePolicy policy;
  policy.handoff = HandoffMode::Acknowledged;
  must(SetRebalancePolicy{policy});
  const HookRun sink{.hook = "sink", .run = "a", .handled = {}, .missed = {}, .seenAt = clock_};
  EXPECT_FALSE(commandFor({sink}));
  EXPECT_TRUE(roster_->isExempt());
  agreeOn({sink, program("store", "a")});
  EXPECT_EQ(recorded(), (Lines{"store 1", "sink 1"}));
}

class HookRosterAfterAnUpgrade : public HookRosterTest {
 protected:
  void SetUp() override {
    isUpgraded_ = true;
    bootstrap(3, owners({1, 2, 3}));
  }
};

TEST_F(HookRosterAfterAnUpgrade, KeepsASilentProgramOnlyWhileCopiesAreTracked) {
  agreeOn({program("tool", "t")});
  agreeOn({});
  EXPECT_EQ(recorded(), Lines{});
  for (const int number : {2, 3}) startProgram(number);
  agreeOn({program("store", "a")});
  agreeOn({});
  EXPECT_EQ(recorded(), Lines{"store 0"});
}

TEST_F(HookRosterTest, RemembersThatAProgramHasCallbacksWhileItIsDown) {
  const OrderResults results;
  HookRun store = program("store", "a");
  store.results = &results;
  agreeOn({store});
  agreeOn({});
  EXPECT_EQ(recorded(), Lines{"store 0"});
  EXPECT_TRUE(node(1).dataHooks.at(0).hasCallbacks);
}

}  // namespace
}  // namespace clusterkit
