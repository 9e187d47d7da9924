// A leader with a stale state refuses nothing that exists, and renewals survive a lagging node and a lost
// leader. These tests run complete nodes on simulated time.
#include <gtest/gtest.h>

#include <memory>
#include <optional>

#include "cluster/codec/command_codec.hpp"
#include "simulation/cluster.hpp"
#include "simulation/duties_plan.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

class LeaderRefusals : public testing::Test {
 protected:
  using Pending = std::shared_ptr<std::optional<Result<DutyResult>>>;

  void SetUp() override {
    cluster_.found();
    ASSERT_TRUE(cluster_.verdict().holds());
    first_ = cluster_.leader();
    other_ = cluster_.node(MemberId(first_->member().value % 3 + 1));
  }
  Outcome write(SimNode& node, CommandBody body) {
    const auto result = std::make_shared<std::optional<WriteResult>>();
    node.coordinator().propose(std::move(body), {}, cluster_.scheduler().now() + 5s,
                               [result](WriteResult written) { *result = std::move(written); });
    EXPECT_TRUE(cluster_.runUntil([&] { return result->has_value(); }, 6s));
    return result->value_or(WriteResult()).outcome;
  }
  std::string createSession(SimNode& node, Duration ttl = 30s) {
    return sessionId(plan_.facts.seed, write(node, CreateSession{{.ttl = ttl}}).index);
  }
  Pending ask(SimNode& node, Duty duty) {
    const auto pending = std::make_shared<Pending::element_type>();
    node.gate().ask(std::move(duty), cluster_.scheduler().now() + 10s,
                    [pending](Result<DutyResult> result) { pending->emplace(std::move(result)); });
    return pending;
  }
  Result<DutyResult> await(const Pending& pending) {
    cluster_.runUntil([&] { return pending->has_value(); }, 11s);
    return pending->value_or(Failure{Status::Timeout, "no response"});
  }
  // Returns "applied", the word of another outcome, or the text of a failure.
  std::string outcomeOf(const Pending& pending) {
    const Result<DutyResult> result = await(pending);
    if (!result) return result.failure().text;
    const auto code = static_cast<OutcomeCode>(result.value().outcomeCode);
    return std::string(toString(result.value().outcomeCode == 0 ? OutcomeCode::Applied : code));
  }
  static AcquireLockDuty lockFor(const std::string& session) {
    Command command;
    command.body = AcquireLock{"job", "", session};
    return {encodeCommand(command)};
  }
  // The first leader is paused, and still takes itself for the leader when the others have a new one.
  SimNode& deposeUnnoticed() {
    first_->loop().freezeFor(5s);
    EXPECT_TRUE(
        cluster_.runUntil([&] { return cluster_.leader() != nullptr && cluster_.leader() != first_; }, 4s));
    return *cluster_.leader();
  }
  void hangDisk(const SimNode& node, Duration time) {
    DiskFaults& disk = cluster_.disk(node.member()).faults;
    disk.syncMin = disk.syncMax = time;
  }

  const Plan plan_ = withDuties(3);
  Cluster cluster_{plan_, Trace::Echo::Silent};
  SimNode *first_ = nullptr, *other_ = nullptr;
};

TEST_F(LeaderRefusals, ADeposedLeaderRefusesNothingThatItsSuccessorHasCreated) {
  SimNode& successor = deposeUnnoticed();
  const std::string session = createSession(successor);
  ASSERT_TRUE(write(successor, SetGroup{"mail", 2}).applied());
  ASSERT_TRUE(first_->leads());
  for (const Pending& pending : {ask(*first_, RenewSessionDuty{session}), ask(*first_, lockFor(session)),
                                 ask(*first_, RenewWorkerDuty{{"mail", "ann", "1"}})}) {
    const Result<DutyResult> result = await(pending);
    if (result)
      EXPECT_EQ(outcomeOf(pending), "applied");
    else
      EXPECT_NE(result.failure().status, Status::NotFound);
  }
}

TEST_F(LeaderRefusals, ADeposedLeaderDoesNotCallAReleasedLockHeld) {
  const std::string ann = createSession(*first_), bob = createSession(*first_);
  ASSERT_EQ(outcomeOf(ask(*first_, lockFor(ann))), "applied");
  EXPECT_EQ(outcomeOf(ask(*first_, lockFor(bob))), "locked");
  ASSERT_TRUE(write(deposeUnnoticed(), ReleaseLock{"job", "", ann}).applied());
  EXPECT_NE(outcomeOf(ask(*first_, lockFor(bob))), "locked");
}

TEST_F(LeaderRefusals, AnExpiredSessionIsUnknownOnlyWhenItsEndIsCommitted) {
  const std::string session = createSession(*first_, 1s);
  cluster_.runFor(900ms);
  for (const SimNode* node : cluster_.running()) hangDisk(*node, 400ms);
  cluster_.runFor(200ms);
  ASSERT_NE(first_->coordinator().current().sessions.find(session), nullptr);
  EXPECT_EQ(outcomeOf(ask(*first_, RenewSessionDuty{session})), "there is no session " + session);
  EXPECT_EQ(first_->coordinator().current().sessions.find(session), nullptr);
}

TEST_F(LeaderRefusals, ARenewalIsSentToTheNextLeaderWhenTheFirstOneIsLost) {
  const std::string session = createSession(*other_);
  first_->loop().freezeFor(20s);
  EXPECT_EQ(outcomeOf(ask(*other_, RenewSessionDuty{session})), "applied");
}

TEST_F(LeaderRefusals, AFollowerWithAHangingDiskHasWhatARenewalNeedsUntilTheLeaseChanges) {
  const std::string session = createSession(*other_);
  ASSERT_TRUE(write(*other_, SetGroup{"mail", 1}).applied());
  const RenewWorkerDuty worker{{"mail", "ann", "1"}};
  ASSERT_EQ(outcomeOf(ask(*other_, worker)), "applied");
  cluster_.runFor(3s);
  hangDisk(*other_, 60s);
  write(*first_, SetValue{"unrelated", "v", {}});
  const auto applied = [this] { return other_->coordinator().current().appliedIndex; };
  ASSERT_LT(applied(), first_->coordinator().current().appliedIndex);
  EXPECT_LE(await(ask(*other_, RenewSessionDuty{session})).value().index, applied());
  EXPECT_LE(await(ask(*other_, worker)).value().index, applied());

  ASSERT_EQ(outcomeOf(ask(*first_, lockFor(session))), "applied");
  ASSERT_TRUE(write(*first_, SetGroup{"mail", 2}).applied());
  const auto hasBothPartitions = [this] {
    return first_->coordinator().current().groups.find("mail")->granted == 2;
  };
  ASSERT_TRUE(cluster_.runUntil(hasBothPartitions, 5s));
  EXPECT_GT(await(ask(*other_, RenewSessionDuty{session})).value().index, applied());
  EXPECT_GT(await(ask(*other_, worker)).value().index, applied());
}

}  // namespace
}  // namespace clusterkit::sim
