// What apply makes of the commands of groups.
#include "groups/group_fixture.hpp"

namespace clusterkit {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

class Grants : public GroupFixture {
 protected:
  void SetUp() override {
    GroupFixture::SetUp();
    must(SetGroup{.group = "mail", .tasks = TaskList{{"a", "b"}}});
    must(report("ann"));
    must(report("bob"));
    epoch_ = give("a", "ann");
  }
  SetValue checkpoint(LogIndex epoch) const { return {"offset", "1", {}, Fence{"mail", "a", epoch}}; }

  LogIndex epoch_;
};

TEST_F(Grants, PassOnOnlyWhenTheHolderHasReleased) {
  give("a", "bob");
  EXPECT_EQ(stateOf("a"), "releasing by ann");
  EXPECT_EQ(worker("ann").version, state().appliedIndex);
  const LogIndex released = must(release("ann", "a", epoch_));
  EXPECT_EQ(stateOf("a"), "held by bob");
  EXPECT_EQ(partition("a").epoch, released);
  EXPECT_EQ(worker("bob").version, released);
}

TEST_F(Grants, AreNotFreedByALateReleaseOrByAnotherWorker) {
  must(release("bob", "a", epoch_));
  EXPECT_EQ(stateOf("a"), "held by ann");
  must(release("ann", "a", epoch_));
  give("a", "ann");
  must(release("ann", "a", epoch_));
  EXPECT_EQ(stateOf("a"), "held by ann");
  EXPECT_TRUE(events_.empty());
}

TEST_F(Grants, MustBeReleasedAlsoWhenThePlanChangesBack) {
  give("a", "bob");
  give("a", "ann");
  EXPECT_EQ(stateOf("a"), "releasing by ann");
  must(release("ann", "a", epoch_));
  EXPECT_EQ(stateOf("a"), "held by ann");
  EXPECT_GT(partition("a").epoch, epoch_);
}

TEST_F(Grants, BecomeFreeWhenTheNextWorkerHasGoneMeanwhile) {
  give("a", "bob");
  must(EndWorker{"mail", "bob", "1"});
  must(release("ann", "a", epoch_));
  EXPECT_EQ(stateOf("a"), "free");
  give("a", "bob");
  EXPECT_EQ(stateOf("a"), "free") << "a stale plan";
}

TEST_F(Grants, StayWithTheFirstRunOfAnId) {
  EXPECT_THAT(refusalOf(report("ann", "2")), StartsWith("worker_runs"));
  EXPECT_THAT(refusalOf(EndWorker{"mail", "ann", "2"}), StartsWith("worker_runs"));
  must(expiry("ann"));
  must(report("ann", "2"));
  EXPECT_EQ(stateOf("a"), "free");
}

TEST_F(Grants, DoNotComeBackByAReportThatALeaveHasOvertaken) {
  ReportWorker late = release("ann", "a", epoch_);
  late.leaving = true;
  must(EndWorker{"mail", "ann", "1"});
  EXPECT_THAT(refusalOf(late), StartsWith("worker_ended"));
}

TEST_F(Grants, SurviveARepeatedExpiryOfAnEarlierLease) {
  const EndWorker end = expiry("ann");
  must(end);
  must(report("ann"));
  give("a", "ann");
  EXPECT_FALSE(run(end).applied());
  EXPECT_EQ(stateOf("a"), "held by ann");
}

TEST_F(Grants, StayWithAnEvictedWorkerUntilItsLeaseIsOver) {
  must(SetGroup{.group = "mail", .grace = 1min});
  must(ControlWorker{"mail", "ann", ControlWorker::Action::Evict});
  EXPECT_THAT(eventTypes(), ElementsAre("admin_action", "group_change"));
  EXPECT_THAT(refusalOf(report("ann")), StartsWith("worker_ended: worker 'ann' was evicted"));
  EXPECT_EQ(stateOf("a"), "held by ann");
  must(expiry("ann"));
  EXPECT_EQ(eventsOf<GroupChange>().at(0).reason, "evicted");
  EXPECT_EQ(stateOf("a"), "free") << "it has no grace";
}

TEST_F(Grants, WaitForAnIdWithinItsGrace) {
  must(SetGroup{.group = "mail", .grace = 1min});
  ReportWorker last = release("ann", "a", epoch_);
  last.leaving = true;
  must(last);
  must(EndWorker{"mail", "ann", "1"});
  give("a", "bob");
  EXPECT_EQ(stateOf("a"), "reserved by ann");
  const LogIndex back = must(report("ann", "2"));
  EXPECT_EQ(stateOf("a"), "held by ann");
  EXPECT_EQ(partition("a").epoch, back);

  must(expiry("ann"));
  EXPECT_EQ(stateOf("a"), "reserved by ann");
  must(expiry("ann"));
  EXPECT_EQ(eventsOf<GroupChange>().at(0).reason, "grace_over");
  EXPECT_EQ(stateOf("a"), "free");
  EXPECT_EQ(group().workers, 1U);
}

TEST_F(Grants, OfARemovedTaskLastUntilTheyAreReleased) {
  must(SetGroup{.group = "mail", .removedTasks = {"a", "b"}});
  EXPECT_EQ(stateOf("a"), "releasing by ann");
  EXPECT_EQ(stateOf("b"), "gone");
  must(SetGroup{.group = "mail", .addedTasks = {"a"}});
  give("a", "bob");
  EXPECT_EQ(stateOf("a"), "releasing by ann") << "added again, it is still held";
  must(SetGroup{.group = "mail", .tasks = TaskList{{"c"}}});
  must(release("ann", "a", epoch_));
  EXPECT_EQ(stateOf("a"), "gone");
  EXPECT_EQ(group().partitions, 1U);
}

TEST_F(Grants, KeepTheirGroupUntilTheLastLeaseIsOver) {
  EXPECT_THAT(refusalOf(DeleteGroup{"mail"}), StartsWith("group_in_use: group 'mail' has 2 workers"));
  must(DeleteGroup{"mail", true});
  EXPECT_EQ(eventsOf<GroupChange>().size(), 1U) << "not one for each of thousands of workers";
  EXPECT_THAT(refusalOf(SetGroup{"mail", 4}), HasSubstr("is being deleted"));
  EXPECT_THAT(refusalOf(report("cy")), HasSubstr("is being deleted"));
  must(expiry("bob"));
  EXPECT_EQ(stateOf("a"), "releasing by ann");
  must(expiry("ann"));
  EXPECT_EQ(eventsOf<GroupChange>().back().kind, GroupChange::Kind::Deleted);
  EXPECT_TRUE(state().groups.empty() && state().workers.empty() && state().groupPartitions.empty());
}

TEST_F(Grants, FenceWritesUntilTheyAreReleased) {
  give("a", "bob");
  must(checkpoint(epoch_));
  must(release("ann", "a", epoch_));
  EXPECT_THAT(refusalOf(checkpoint(epoch_)),
              StartsWith("fenced: 'a' of group 'mail' is not held with epoch"));
  EXPECT_THAT(refusalOf(DeleteValue{"offset", {}, Fence{"mail", "a", epoch_}}), StartsWith("fenced"));
  must(checkpoint(partition("a").epoch));
}

TEST_F(Grants, FenceWritesAsLocksDo) {
  const std::string session = sessionId(state().facts->seed, must(CreateSession{}));
  const SetValue write{"state", "1", {}, Fence{{}, "job", must(AcquireLock{"job", "", session})}};
  must(write);
  must(ReleaseLock{"job", "", session});
  must(AcquireLock{"job", "", session});
  EXPECT_THAT(refusalOf(write), StartsWith("fenced: the lock 'job' is not held with index"));
}

TEST_F(Grants, AreAllOverAfterARestoreAndNoneIsGivenAtOnce) {
  must(PinPartition{"mail", "a", "bob"});
  give("a", "bob");
  const ClusterState backup = state();
  const LogIndex lost = must(release("ann", "a", epoch_));
  restore(backup);
  EXPECT_EQ(stateOf("a"), "free");
  EXPECT_EQ(partition("a").pinnedTo, "bob");
  EXPECT_THAT(refusalOf(checkpoint(epoch_)), StartsWith("fenced"));
  must(report("ann"));
  EXPECT_THAT(refusalOf(AssignPartitions{"mail", {{"a", "ann"}}}), HasSubstr("waits after a restore"));
  must(ResumeGrants{"mail"});
  EXPECT_GT(give("a", "ann").value, lost.value + 1'000'000);

  must(SetGroup{"later", 4});
  EXPECT_TRUE(state().groups.find("later")->waits) << "it may have had workers since the backup";
  must(ResumeLocks{});
  now_ += 2min;
  must(ReportWorker{"short", "ann", "1", 4});
  must(ReportWorker{"long", "ann", "1", 4, 10min});
  EXPECT_FALSE(state().groups.find("short")->waits);
  EXPECT_TRUE(state().groups.find("long")->waits);
}

TEST_F(Grants, AreListedInTheirEventUnlessTheyAreMany) {
  EXPECT_THAT(eventJson(*events_.at(0)),
              HasSubstr(R"("group":"mail","change":"grants_changed","grants_changed":1,)"
                        R"("grants":[{"partition":"a","state":"held","worker":"ann","epoch":)"));
  SetGroup more{"mail"};
  AssignPartitions plan{"mail"};
  for (int i = 0; i < 65; ++i) {
    more.addedTasks.push_back("task-" + std::to_string(i));
    plan.assignments.push_back({more.addedTasks.back(), "bob"});
  }
  must(more);
  must(plan);
  EXPECT_THAT(eventJson(*events_.at(0)), testing::EndsWith(R"("grants_changed":65})"));
}

using Groups = GroupFixture;

TEST_F(Groups, AreMadeByTheirFirstWorker) {
  EXPECT_THAT(refusalOf(report("ann")), StartsWith("not_found: there is no group 'mail'"));
  EXPECT_THAT(refusalOf(ReportWorker{"mail", "a n n", "1", 4}), StartsWith("invalid_argument"));
  EXPECT_TRUE(state().groups.empty()) << "a refusal leaves no trace";
  must(ReportWorker{"mail", "ann", "1", 4, 5min});
  EXPECT_EQ(group().settings.maxTtl, 5min);
  EXPECT_EQ(refusalOf(ReportWorker{"mail", "bob", "1", 8}),
            "partitions_differ: group 'mail' has 4 partitions, the worker expects 8 partitions");
  EXPECT_THAT(refusalOf(ReportWorker{"mail", "bob", "1", 4, 6min}),
              HasSubstr("ttl must be 1s to 5m, it is 6m"));
  EXPECT_THAT(refusalOf(ReportWorker{"mail", "ann", "1", 4, 5s}), HasSubstr("ttl must stay 5m"));
  EXPECT_THAT(refusalOf(SetGroup{.group = "mail", .maxTtl = 1min}), HasSubstr("the ttl of worker ann, 5m"));
}

TEST_F(Groups, KeepNumberedPartitionsInTheirOrder) {
  must(SetGroup{"mail", 12});
  must(SetGroup{"mail", 11});
  Names names;
  state().forEachPartition("mail", [&names](const GroupPartition& one) { names.push_back(one.name); });
  ASSERT_EQ(names.size(), 11U);
  EXPECT_EQ(names[2], "partition-2");
  EXPECT_EQ(names[10], "partition-10");
}

TEST_F(Groups, RefuseWhatIsNotAllowedByName) {
  EXPECT_THAT(refusalOf(SetGroup{"Mail", 4}), HasSubstr("1 to 63 of a-z, 0-9, '_' and '-', not 'Mail'"));
  EXPECT_THAT(refusalOf(SetGroup{"mail"}), HasSubstr("name its partitions or its tasks"));
  EXPECT_THAT(refusalOf(SetGroup{.group = "mail", .removedTasks = {"a"}}), HasSubstr("there is no group"));
  EXPECT_THAT(refusalOf(SetGroup{"mail", 16385}), HasSubstr("partitions must be 1 to 16384, it is 16385"));
  EXPECT_THAT(refusalOf(SetGroup{.group = "mail", .addedTasks = {"a\nb"}}),
              HasSubstr("without control characters"));
  EXPECT_THAT(refusalOf(SetGroup{.group = "mail", .partitions = 4, .tolerance = 0}),
              HasSubstr("tolerance must be 1"));
  must(SetGroup{"mail", 4});
  EXPECT_THAT(refusalOf(SetGroup{.group = "mail", .addedTasks = {"a"}}), HasSubstr("and no tasks"));
  EXPECT_THAT(refusalOf(PinPartition{"mail", "partition-1", "nobody"}), HasSubstr("has no worker 'nobody'"));
  EXPECT_THAT(refusalOf(ReportWorker{.group = "mail", .worker = "ann", .run = "1", .address = "http://a"}),
              HasSubstr("address must be HOST:PORT"));
}

TEST_F(Groups, HaveALimitInNumber) {
  for (std::size_t i = 0; i < kMaxGroups; ++i) must(SetGroup{"group-" + std::to_string(i), 1});
  EXPECT_EQ(refusalOf(SetGroup{"mail", 1}), "quota_exceeded: a cluster may have 1000 groups");
}

TEST_F(Groups, WaitForTheUpgradeAndSoDoFencesAndTheirRule) {
  found(1);
  EXPECT_THAT(refusalOf(SetGroup{"mail", 4}), StartsWith("upgrade_needed"));
  EXPECT_THAT(refusalOf(SetValue{"offset", "1", {}, Fence{{}, "job", LogIndex(1)}}),
              StartsWith("upgrade_needed"));
  EXPECT_THAT(
      refusalOf(CreateToken{"mail", std::string(kSecretHashBytes, 'h'), {parseRule("groups:mail=write")}}),
      StartsWith("upgrade_needed"));
}

}  // namespace
}  // namespace clusterkit
