// Lock delays are not replicated, so the leader keeps them few.
#include <gmock/gmock.h>

#include <optional>

#include "cluster/codec/command_codec.hpp"
#include "cluster/replication/scripted_cluster.hpp"
#include "controller/leader_locks.hpp"

namespace clusterkit::test {
namespace {

using namespace std::chrono_literals;

class ManyLockDelays : public testing::Test {
 protected:
  void SetUp() override {
    cluster_.found();
    leader_.emplace(node_.loop, node_.coordinator, keeper_);
  }
  const ClusterState& state() const { return node_.coordinator.current(); }
  std::string session(Duration lockDelay) {
    const auto fate = cluster_.propose(1, CreateSession{{.lockDelay = lockDelay}});
    EXPECT_TRUE(cluster_.runUntil([&] { return fate->has_value(); }));
    return sessionId(state().facts->seed, fate->value().outcome.index);
  }
  // Sessions have ended that held "ended-0" and so on.
  void delay(std::size_t locks, Duration time) {
    std::vector<std::shared_ptr<const ClusterEvent>> events;
    for (std::size_t n = 0; n < locks; ++n) {
      SessionChange change{SessionChange::Kind::Released, "gone", ""};
      change.key = "ended-" + std::to_string(n);
      change.lockDelay = time;
      events.push_back(std::make_shared<const ClusterEvent>(ClusterEvent{{}, {}, std::move(change)}));
    }
    keeper_.onState(state(), events, node_.loop.now());
  }
  OutcomeCode acquire(const std::string& key, const std::string& session) {
    Command command;
    command.body = AcquireLock{key, "", session};
    std::optional<DutyResult> received;
    DutyAnswer respond = [&](Result<DutyResult> result) { received = result.value(); };
    if (const LocalRefusal refusal =
            leader_->acquire({encodeCommand(command)}, node_.loop.now() + 10s, respond))
      received = refusal->value();
    EXPECT_TRUE(cluster_.runUntil([&] { return received.has_value(); }));
    return static_cast<OutcomeCode>(received.value_or(DutyResult()).outcomeCode);
  }

  ScriptedCluster cluster_;
  ScriptedNode& node_ = cluster_.start(1);
  SessionKeeper keeper_;
  std::optional<LeaderLocks> leader_;
};

TEST_F(ManyLockDelays, LongOnesRefuseFurtherLongOnesAndAllAreHonored) {
  const std::string patient = session(48h);
  EXPECT_EQ(acquire("held", patient), OutcomeCode::Applied);
  delay(kMaxLockDelays + 10, 48h);
  EXPECT_EQ(acquire("further", patient), OutcomeCode::QuotaExceeded);
  EXPECT_EQ(acquire("held", patient), OutcomeCode::Applied) << "it is no further one";
  const std::string usual = session(15s);
  EXPECT_EQ(acquire("further", usual), OutcomeCode::Applied);
  for (const std::size_t n : {std::size_t{0}, kMaxLockDelays + 9})
    EXPECT_EQ(acquire("ended-" + std::to_string(n), usual), OutcomeCode::LockDelayed);
}

TEST_F(ManyLockDelays, DoNotRefuseTheHolderOfALockWhoseAcquisitionThisNodeHasMissed) {
  const std::string holder = session(15s), other = session(15s);
  ASSERT_EQ(acquire("ended-0", holder), OutcomeCode::Applied);
  delay(1, 1h);
  EXPECT_EQ(acquire("ended-0", holder), OutcomeCode::Applied);
  EXPECT_EQ(acquire("ended-0", other), OutcomeCode::Locked);
}

TEST_F(ManyLockDelays, MakeRoomWhenTheyAreOverAlthoughNothingIsWritten) {
  const std::string usual = session(15s), hasty = session(0s);
  delay(kMaxLockDelays, 1s);
  EXPECT_EQ(acquire("a", usual), OutcomeCode::QuotaExceeded);
  EXPECT_EQ(acquire("b", hasty), OutcomeCode::Applied);
  cluster_.runFor(1s);
  EXPECT_EQ(acquire("a", usual), OutcomeCode::Applied);
}

}  // namespace
}  // namespace clusterkit::test
