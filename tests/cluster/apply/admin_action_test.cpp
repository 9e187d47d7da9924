// Tests that events name who requested a command, and that an operator's change has its own event.
#include <gmock/gmock.h>

#include "cluster/apply/state_fixture.hpp"
#include "cluster/codec/command_codec.hpp"
#include "cluster/codec/event_codec.hpp"

namespace clusterkit {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

using Changes = std::vector<AdminAction::Change>;

class AdminActions : public StateFixture {
 protected:
  void SetUp() override {
    create();
    ASSERT_TRUE(run(UpdateNode{upgraded(1)}).applied());
  }
  void finishUpgrade() { ASSERT_TRUE(runBy("token deploy", RaiseLevel{1}).applied()); }

  Outcome runBy(const std::string& by, CommandBody body) {
    by_ = by;
    const Outcome outcome = run(std::move(body));
    by_.clear();
    return outcome;
  }
  // Returns the AdminAction of the last command, which must be that command's first event.
  AdminAction action() const {
    const auto actions = eventsOf<AdminAction>();
    EXPECT_EQ(actions.size(), 1u);
    if (actions.empty()) return {};
    EXPECT_EQ(eventTypes().front(), "admin_action");
    return actions.front();
  }
};

TEST_F(AdminActions, AnEventNamesWhoAskedForItsCommand) {
  finishUpgrade();
  runBy("token deploy", SetValue{"color", "red", {}});
  ASSERT_EQ(eventTypes(), std::vector<std::string>{"value_change"});
  EXPECT_THAT(eventJson(*events_[0]), HasSubstr(R"(Z","by":"token deploy","key":"color")"));
  EXPECT_EQ(findEvent(state(), events_[0]->seq)->by, "token deploy") << "it is kept with the event";
  run(SetValue{"color", "blue", {}});
  EXPECT_THAT(eventJson(*events_[0]), Not(HasSubstr("\"by\"")));
}

TEST_F(AdminActions, AllEventsOfACommandNameWhoAsked) {
  finishUpgrade();
  addActive(2);
  RemoveNode removal;
  removal.member = MemberId(2);
  runBy("certificate alice", removal);
  EXPECT_THAT(eventTypes(), testing::Contains("node_leave"));
  for (const auto& event : events_) EXPECT_EQ(event->by, "certificate alice") << eventType(event->body);
}

TEST_F(AdminActions, BelowLevelOneThereAreNone) {
  addActive(2);
  run(DrainNode{MemberId(2)});
  EXPECT_THAT(eventTypes(), IsEmpty());
}

TEST_F(AdminActions, ReportARaisedLevelOnce) {
  finishUpgrade();
  EXPECT_EQ(action().action, "raise_level");
  EXPECT_EQ(action().changed, (Changes{{"level", "0", "1"}}));
  EXPECT_EQ(events_[0]->by, "token deploy");
  run(RaiseLevel{1});
  EXPECT_THAT(eventTypes(), IsEmpty());
}

TEST_F(AdminActions, ReportChangedSettingsWithTheirOldValues) {
  finishUpgrade();
  SetClusterSettings command;
  command.settings.maxVoters = 3;
  command.only = {2};
  ASSERT_TRUE(runBy("token deploy", command).applied());
  EXPECT_EQ(action().changed, (Changes{{"max_voters", "5", "3"}}));
  EXPECT_THAT(
      eventJson(*events_[0]),
      HasSubstr(
          R"("action":"set_cluster_settings","subject":"","changed":{"max_voters":{"from":"5","to":"3"}}})"));
  run(command);
  EXPECT_THAT(eventTypes(), IsEmpty()) << "they were so already";
}

TEST_F(AdminActions, TheFirstRebalancePolicyIsNobodysChange) {
  finishUpgrade();
  run(SetRebalancePolicy{RebalancePolicy(), {}, 0});
  EXPECT_THAT(eventTypes(), IsEmpty());
  RebalancePolicy policy;
  policy.grace = 50s;
  ASSERT_TRUE(run(SetRebalancePolicy{policy, {2}, {}}).applied());
  ASSERT_EQ(action().changed.size(), 1u);
  EXPECT_EQ(action().changed[0].what, "grace");
  EXPECT_EQ(action().changed[0].to, "50s");
}

TEST_F(AdminActions, ReportADrainWhenAnOperatorRequestsIt) {
  finishUpgrade();
  addActive(2);
  run(DrainNode{MemberId(2), true});
  EXPECT_THAT(eventTypes(), IsEmpty()) << "the node stops and leaves by itself";
  runBy("token deploy", DrainNode{MemberId(2)});
  EXPECT_EQ(action().subject, "node-2");
  EXPECT_EQ(action().changed, (Changes{{"drained", "no", "yes"}}));
  run(DrainNode{MemberId(2)});
  EXPECT_THAT(eventTypes(), IsEmpty());
  run(UndrainNode{MemberId(2)});
  EXPECT_EQ(action().changed, (Changes{{"drained", "yes", "no"}}));
}

TEST_F(AdminActions, ARefusedCommandTellsNothing) {
  finishUpgrade();
  EXPECT_FALSE(runBy("token deploy", DrainNode{MemberId(7)}).applied());
  EXPECT_FALSE(runBy("token deploy", DrainNode{MemberId(1)}).applied()) << "the only node";
  EXPECT_THAT(eventTypes(), IsEmpty());
}

TEST_F(AdminActions, ReportThePauseAndResumeOfARebalance) {
  finishUpgrade();
  addActive(2);
  ASSERT_TRUE(run(plan({{PartitionId(0), owners({1, 2})}})).applied());
  run(ControlRebalance{LogIndex(), ControlRebalance::Action::Pause});
  EXPECT_EQ(action().changed, (Changes{{"state", "running", "paused"}}));
  run(ControlRebalance{LogIndex(), ControlRebalance::Action::Resume});
  EXPECT_EQ(action().changed, (Changes{{"state", "paused", "running"}}));
  runBy("token deploy", ControlRebalance{LogIndex(), ControlRebalance::Action::Cancel});
  EXPECT_EQ(eventTypes(), std::vector<std::string>{"rebalance_complete"});
  EXPECT_EQ(events_[0]->by, "token deploy");
}

TEST_F(AdminActions, ReportOnlyTheControlOfASink) {
  finishUpgrade();
  run(SetSinkCursor{{"audit", {EventSeq(1), {}, false, 0}}, CursorChange::Progress});
  EXPECT_THAT(eventTypes(), IsEmpty()) << "or a sink would make events by taking some";
  run(SetSinkCursor{{"audit", {EventSeq(1), {}, true, 1}}, CursorChange::Control});
  EXPECT_EQ(action().subject, "audit");
  EXPECT_EQ(action().changed, (Changes{{"paused", "no", "yes"}}));
}

TEST_F(AdminActions, ReportTokensWithTheirPermissionsAndWithoutTheirSecret) {
  finishUpgrade();
  const std::string hash(kSecretHashBytes, 'h');
  ASSERT_TRUE(runBy("operator of node-1", CreateToken{"ops", hash, {{AccessArea::Admin, AccessRight::Write}}})
                  .applied());
  EXPECT_EQ(action().subject, "ops");
  EXPECT_THAT(eventJson(*events_[0]),
              testing::AllOf(HasSubstr(R"("rules":{"from":"","to":"admin=write"})"), Not(HasSubstr("hhh"))));
  ASSERT_TRUE(runBy("token ops", SetAccess{true}).applied());
  EXPECT_EQ(action().changed, (Changes{{"access", "open", "closed"}}));
  ASSERT_TRUE(run(SetAccess{false}).applied());
  ASSERT_TRUE(run(RevokeToken{"ops"}).applied());
  EXPECT_EQ(action().changed.at(0), (AdminAction::Change{"rules", "admin=write", ""}));
}

TEST_F(AdminActions, ReportARequestedChangeOfTheLeader) {
  finishUpgrade();
  runBy("token deploy", TransferLeadership{MemberId(1)});
  EXPECT_EQ(action().action, "transfer_leadership");
  EXPECT_EQ(action().subject, "node-1");
  EXPECT_THAT(action().changed, IsEmpty());
}

TEST_F(AdminActions, ReportANodesNewNameAndWeight) {
  finishUpgrade();
  NodeSpec spec = upgraded(1);
  spec.weight = 200;
  run(UpdateNode{spec});
  EXPECT_EQ(action().changed, (Changes{{"weight", "1", "200"}}));
}

// An old node stops at what it does not know, so it must not pass over the name.
TEST(CommandBy, ACommandWithANameNeedsTheFormatOfLevelOne) {
  Command command{{MemberId(1), 1, 1}, {}, {}, SetValue{"a", "1", {}}};
  const std::string anonymous = encodeCommand(command);
  command.by = "token deploy";
  const std::string named = encodeCommand(command);
  EXPECT_EQ(anonymous[1], 2) << "the format is the first field";
  EXPECT_EQ(named[1], 3);
  const auto decoded = decodeCommand(named);
  ASSERT_TRUE(std::holds_alternative<Command>(decoded));
  EXPECT_EQ(std::get<Command>(decoded).by, "token deploy");
}

}  // namespace
}  // namespace clusterkit
