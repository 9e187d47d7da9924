// A new life of the cluster that begins with a copy of its state: everything is there, and no number that the
// cluster can have given out since comes again.
#include "cluster/apply/restored_state.hpp"

#include "base/cluster_generation.hpp"
#include "cluster/apply/state_fixture.hpp"

namespace clusterkit {
namespace {

class RestoredState : public StateFixture {
 protected:
  void SetUp() override {
    ClusterFacts facts = clusterFacts();
    facts.id = foundingId(0x1122334400000001);
    create(std::move(facts));
    addActive(2);
    assign({{PartitionId(0), owners({2, 1})}, {PartitionId(1), owners({1, 2})}});
    ASSERT_TRUE(run(SetValue{"key", std::string("value"), {}}).applied());
  }
  static constexpr ClusterId kNext{0x112233440002abcd};
  ClusterState restored(std::uint64_t member, Duration later = 24h) const {
    return restoredState(state(), {kNext, MemberId(member), {}, {}, state().lastStamp + later});
  }
};

TEST_F(RestoredState, HasEveryValueAndOneNodeThatServesWhatItHeld) {
  const ClusterState begun = restored(2);
  ASSERT_NE(begun.findValue("key"), nullptr);
  EXPECT_EQ(*begun.findValue("key")->bytes, "value");
  EXPECT_EQ(begun.findValue("key")->version, state().findValue("key")->version);
  EXPECT_EQ(begun.nodes.size(), 1u);
  EXPECT_EQ(begun.partitions->primaryOf(PartitionId(1)), MemberId(2));
  EXPECT_EQ(begun.facts->id, kNext) << "those left behind are of another generation";
}

TEST_F(RestoredState, CountsOnBehindAllThatADayCanHaveGivenOut) {
  const ClusterState begun = restored(1);
  constexpr std::uint64_t day = 24 * 3600 * 100'000ull;
  EXPECT_GT(begun.appliedIndex.value, state().appliedIndex.value + day) << "versions of values";
  EXPECT_GT(begun.mapEpoch().value, state().mapEpoch().value + day);
  EXPECT_GT(begun.partitions->epochOf(PartitionId(0)).value, day) << "fencing tokens";
  EXPECT_GT(begun.oldestEvent().value, state().nextEvent.value + day) << "who follows is told of the gap";
  EXPECT_GT(begun.appliedTerm, state().appliedTerm);
}

TEST_F(RestoredState, OfAClockThatIsBehindCountsOnAsWell) {
  const ClusterState begun = restored(1, -1h);
  EXPECT_GT(begun.appliedIndex.value, state().appliedIndex.value + 1'000'000);
  EXPECT_EQ(begun.lastStamp, state().lastStamp) << "time never goes back";
}

TEST_F(RestoredState, SurvivesASnapshotAndTakesCommands) {
  const ClusterState begun = restored(1);
  auto read = readSnapshot(writeSnapshot(begun));
  ASSERT_TRUE(std::holds_alternative<ClusterState>(read)) << std::get<SnapshotError>(read).message;
  const auto& again = std::get<ClusterState>(read);
  EXPECT_EQ(stateHash(again), stateHash(begun));
  Command write;
  write.origin = {MemberId(1), 2, 1};
  write.body = SetValue{"key", std::string("new"), {}};
  const ApplyResult next = apply(again, LogIndex(again.appliedIndex.value + 2), again.appliedTerm, write);
  EXPECT_TRUE(next.outcome.applied()) << next.outcome.message;
  EXPECT_EQ(next.state.findValue("key")->version, again.appliedIndex.value + 2);
}

// A survivor whose log goes further than its last command, and whose term is newer than its last entry.
TEST_F(RestoredState, IsBehindEveryIndexAndTermThatWasUsed) {
  const ClusterState begun =
      restoredState(state(), {kNext, MemberId(1), LogIndex(1'000'000'000), Term(77), state().lastStamp});
  EXPECT_GT(begun.appliedIndex, LogIndex(1'000'000'000));
  EXPECT_EQ(begun.appliedTerm, Term(78));
}

TEST_F(RestoredState, NeedsAClusterAndAMember) {
  EXPECT_THROW(restored(9), NotRestorable);
  EXPECT_THROW(restoredState({}, {kNext, MemberId(1), {}, {}, {}}), NotRestorable);
}

}  // namespace
}  // namespace clusterkit
