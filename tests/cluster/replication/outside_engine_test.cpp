// Tests how long writes and reads wait with an external engine, and what their errors say.
#include <gmock/gmock.h>

#include "cluster/replication/scripted_cluster.hpp"

namespace clusterkit::test {
namespace {

using namespace std::chrono_literals;

class OnAnEngine : public testing::Test {
 protected:
  void SetUp() override {
    cluster_.engine = wellEngine();
    for (const std::uint64_t member : {1, 2, 3}) cluster_.start(member);
    cluster_.found();
  }

  void meet(std::uint32_t problem, const std::string& text) {
    EngineReport& engine = cluster_.node(2).consensus.engine.value();
    engine.problem = problem;
    engine.text = text;
    cluster_.runFor(100ms);
  }
  ScriptedCluster::Fate write() { return cluster_.propose(2, SetValue{"k", "v", {}}); }
  WriteResult within(Duration limit, const ScriptedCluster::Fate& fate) {
    EXPECT_TRUE(cluster_.runUntil([&] { return fate->has_value(); }, limit)) << "not answered";
    return fate->value_or(WriteResult());
  }
  std::string failureOfRead() {
    ScriptedNode& node = cluster_.node(2);
    node.consensus.answersBarriers = false;
    std::string text;
    node.coordinator.readBarrier(node.loop.now() + 10ms,
                                 [&](const Result<LogIndex>& result) { text = result.failure().text; });
    cluster_.runFor(20ms);
    return text;
  }

  ScriptedCluster cluster_;
};

TEST_F(OnAnEngine, AWriteOutwaitsTheLeaseOfADeadLeader) {
  cluster_.crash(1);
  cluster_.runFor(1ms);
  const auto fate = write();
  cluster_.runFor(5500ms);
  cluster_.lead(3, 2);
  EXPECT_EQ(within(100ms, fate).fate, WriteResult::Fate::Applied);
}

TEST_F(OnAnEngine, AWriteInDoubtOutwaitsTheFailover) {
  cluster_.faults = [](const CarriedMessage&) { return 0; };
  const auto fate = write();
  cluster_.runFor(10ms);
  cluster_.crash(1);
  cluster_.faults = [](const CarriedMessage&) { return 1; };
  cluster_.lead(0, 1);
  cluster_.runFor(5s);
  cluster_.lead(3, 2);
  cluster_.propose(3, SetValue{"of", "the new term", {}});
  EXPECT_EQ(within(100ms, fate).fate, WriteResult::Fate::Applied);
}

TEST_F(OnAnEngine, AWriteWaitsForAnEngineThatIsAwayAndThenNamesIt) {
  cluster_.lead(0, 1);
  meet(CK_PROBLEM_UNREACHABLE, "etcd does not respond");
  const auto fate = write();
  cluster_.runFor(6s);
  EXPECT_FALSE(fate->has_value());
  const WriteResult result = within(1s, fate);
  EXPECT_EQ(result.fate, WriteResult::Fate::NotDone);
  EXPECT_EQ(result.text, "no leader is known: etcd does not respond");
}

TEST_F(OnAnEngine, AWriteEndsAtOnceWhenAFullEngineElectsNobody) {
  meet(CK_PROBLEM_FULL, "etcd is full");
  EXPECT_EQ(within(10ms, write()).fate, WriteResult::Fate::Applied) << "a leader finds out by itself";
  cluster_.lead(0, 1);
  const WriteResult result = within(10ms, write());
  EXPECT_EQ(result.reason, Status::NoSpace);
  EXPECT_EQ(result.text, "etcd is full");
}

TEST_F(OnAnEngine, ANodeThatTheEngineRefusesForwardsNothing) {
  meet(CK_PROBLEM_DENIED, "etcd refuses the password");
  const std::size_t entries = cluster_.log().size();
  const WriteResult result = within(10ms, write());
  EXPECT_EQ(result.fate, WriteResult::Fate::NotDone);
  EXPECT_EQ(result.text, "etcd refuses the password");
  EXPECT_EQ(cluster_.log().size(), entries);
}

TEST_F(OnAnEngine, AReadThatIsLateNamesTheEngineAndNoQuorum) {
  EXPECT_EQ(failureOfRead(), "etcd did not confirm the read in time");
  meet(CK_PROBLEM_UNREACHABLE, "etcd does not respond");
  EXPECT_EQ(failureOfRead(), "etcd does not respond");
}

TEST_F(OnAnEngine, EveryMemberMayLead) {
  Coordinator& coordinator = cluster_.node(2).coordinator;
  const Member member{{MemberId(1), "somewhere:1", ""}, MemberKind::Learner};
  coordinator.members({&member, 1}, LogIndex(1));
  EXPECT_THAT(coordinator.membership()->mayLead(), testing::ElementsAre(MemberId(1)));
  EXPECT_THAT(coordinator.membership()->mayNotLead(), testing::IsEmpty());
}

}  // namespace
}  // namespace clusterkit::test
