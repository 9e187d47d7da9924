// Multiplying the partitions of a running group.
#include "cluster/apply/groups/worker_report.hpp"
#include "groups/group_fixture.hpp"

namespace clusterkit {
namespace {

class GroupSplit : public GroupFixture {
 protected:
  void SetUp() override { startAt(kNewestLevel); }
  void startAt(FeatureLevel level) {
    found(level);
    for (const char* id : {"ann", "bob"}) must(naming(id, 2));
    before_ = give("partition-0", "ann");
    give("partition-1", "bob");
  }
  static ReportWorker naming(const std::string& id, std::uint32_t count) { return {"mail", id, "1", count}; }
  static SetGroup forced(std::uint32_t count) {
    return {.group = "mail", .partitions = count, .force = true};
  }

  LogIndex before_;
};

TEST_F(GroupSplit, GrantsChildrenToTheHolderOfTheirParentWithANewEpoch) {
  const LogIndex epoch = must(SetGroup{"mail", 6});
  for (std::uint32_t p = 0; p < 6; ++p) {
    EXPECT_EQ(stateOf(toString(PartitionId(p))), p % 2 == 0 ? "held by ann" : "held by bob");
    EXPECT_EQ(partition(toString(PartitionId(p))).epoch, epoch);
  }
}

TEST_F(GroupSplit, MovesAChildAloneOnlyAfterEveryWorkerHasConfirmed) {
  must(SetGroup{"mail", 4});
  must(naming("ann", 4));
  must(naming("bob", 2));
  give("partition-2", "bob");
  EXPECT_EQ(stateOf("partition-2"), "held by ann");
  must(naming("bob", 4));
  give("partition-2", "bob");
  EXPECT_EQ(stateOf("partition-2"), "releasing by ann");
  EXPECT_EQ(stateOf("partition-0"), "held by ann");
  EXPECT_TRUE(run(naming("bob", 2)).applied()) << "a request that its confirmation has overtaken";
  EXPECT_EQ(run(naming("cat", 2)).code, OutcomeCode::PartitionsDiffer);
}

TEST_F(GroupSplit, MovesAParentWhenItsChildrenAreReleasedToo) {
  const LogIndex epoch = must(SetGroup{"mail", 4});
  give("partition-0", "bob");
  for (const char* name : {"partition-0", "partition-2"}) {
    must(forTheLog(state(), release("ann", name, epoch)));
    EXPECT_EQ(stateOf(name), "releasing by ann");
  }
  ReportWorker both = release("ann", "partition-2", epoch);
  both.released.push_back({"partition-0", epoch});
  must(forTheLog(state(), both));
  EXPECT_EQ(stateOf("partition-0"), "held by bob");
  EXPECT_EQ(stateOf("partition-2"), "held by bob");
}

TEST_F(GroupSplit, RefusesAnExpiredRunThatMissedTheSplit) {
  must(expiry("bob"));
  must(SetGroup{"mail", 4});
  must(naming("ann", 4));
  EXPECT_THAT(refusalOf(report("bob")),
              testing::HasSubstr("expects 2 partitions, as when its lease expired"));
  must(naming("bob", 4));
}

TEST_F(GroupSplit, GrantsNothingToAForgottenRunUntilItNamesTheCount) {
  must(expiry("bob"));
  for (std::size_t number = 0; number < kMaxExpiredRuns; ++number) {
    must(report("loop", std::to_string(number)));
    must(expiry("loop"));
  }
  must(SetGroup{"mail", 4});
  must(naming("ann", 4));
  must(report("bob"));
  give("partition-1", "bob");
  EXPECT_EQ(stateOf("partition-1"), "free");
  EXPECT_EQ(run(naming("bob", 2)).code, OutcomeCode::PartitionsDiffer);
  must(naming("bob", 4));
  give("partition-1", "bob");
  EXPECT_EQ(stateOf("partition-1"), "held by bob");
}

TEST_F(GroupSplit, DoesNotRecreateAGroupFromAConfirmation) {
  found(kNewestLevel);
  ReportWorker confirmation = naming("ann", 2);
  confirmation.needsGroup = true;
  EXPECT_EQ(run(confirmation).code, OutcomeCode::NotFound);
}

TEST_F(GroupSplit, FailsAParentWithItsChild) {
  ReportWorker failure = report("ann");
  failure.failed = {{"partition-2", must(SetGroup{"mail", 4}), "bad input"}};
  must(forTheLog(state(), failure));
  EXPECT_EQ(stateOf("partition-0"), "releasing by ann");
  EXPECT_EQ(group().failing, 2U);
}

TEST_F(GroupSplit, LetsWorkersWithTheFormerCountReturnAfterARestore) {
  must(SetGroup{"mail", 4});
  must(naming("bob", 4));
  must(SetGroup{"mail", 8});
  restore(state());
  must(report("ann"));
  EXPECT_TRUE(worker("ann").unconfirmed);
  EXPECT_EQ(group().formerCount, 2U);
}

TEST_F(GroupSplit, AcceptsALastCheckpointUntilTheHolderConfirms) {
  must(SetGroup{"mail", 4});
  const SetValue checkpoint{"offset", "1", {}, Fence{"mail", "partition-0", before_}};
  must(checkpoint);
  must(naming("ann", 4));
  EXPECT_EQ(run(checkpoint).code, OutcomeCode::Fenced);
}

TEST_F(GroupSplit, NeedsForceForOtherCountsAndForAnEarlyEnd) {
  EXPECT_THAT(refusalOf(SetGroup{"mail", 3}), testing::HasSubstr("must be a multiple of 2"));
  must(SetGroup{"mail", 4});
  must(forced(4));
  EXPECT_FALSE(group().splitting);
  EXPECT_EQ(run(naming("ann", 2)).code, OutcomeCode::PartitionsDiffer);
  must(forced(3));
  EXPECT_THAT(refusalOf(SetGroup{"mail", 6}), testing::HasSubstr("still releasing"));
}

TEST_F(GroupSplit, DoesNotHappenBelowItsFeatureLevel) {
  startAt(2);
  must(SetGroup{"mail", 4});
  must(expiry("bob"));
  EXPECT_EQ(stateOf("partition-2"), "free");
  EXPECT_TRUE(group().expiredRuns.empty());
}

}  // namespace
}  // namespace clusterkit
