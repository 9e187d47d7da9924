// Sessions, and the locks that they hold.
#include "cluster/apply/state_fixture.hpp"

namespace clusterkit {
namespace {

class SessionsAndLocks : public StateFixture {
 protected:
  void SetUp() override {
    ASSERT_TRUE(run(CreateCluster{clusterFacts(), upgraded(1), 1}).applied());
    ann_ = begin({.name = "ann", .ttl = 15s});
    bob_ = begin({.name = "bob", .ttl = 15s});
  }

  std::string begin(SessionSpec spec) {
    const Outcome outcome = run(CreateSession{std::move(spec)});
    EXPECT_TRUE(outcome.applied()) << outcome.message;
    return sessionId(state().facts->seed, outcome.index);
  }
  std::uint64_t lock(const std::string& key, const std::string& session, const char* bytes = "") {
    const Outcome outcome = run(AcquireLock{key, bytes, session});
    EXPECT_TRUE(outcome.applied()) << outcome.message;
    return outcome.version;
  }
  std::string holderOf(std::string_view key) const {
    const LockRecord* lock = state().findLock(LockSpace::Values, key);
    return lock ? lock->session : "nobody";
  }
  std::string get(std::string_view key) const {
    const StoredValue* value = state().findValue(key);
    return value ? *value->bytes : "(absent)";
  }
  // "released job", "ended expired", ...
  std::vector<std::string> emittedEvents() const {
    std::vector<std::string> out;
    for (const SessionChange& e : eventsOf<SessionChange>())
      out.push_back(std::string(toString(e.kind)) + ' ' + (e.key.empty() ? e.reason : e.key));
    return out;
  }

  std::string ann_, bob_;
};

TEST_F(SessionsAndLocks, AnIdIsAUuidThatFollowsFromTheIndex) {
  EXPECT_EQ(ann_.size(), 36u);
  EXPECT_NE(ann_, bob_);
  EXPECT_EQ(state().sessions.find(ann_)->spec.name, "ann");
  EXPECT_EQ(run(CreateSession{{.ttl = 15s}}, Idempotency{"once", {}}).index,
            run(CreateSession{{.ttl = 15s}}, Idempotency{"once", {}}).index);
  EXPECT_EQ(state().sessions.size(), 3u);
}

TEST_F(SessionsAndLocks, OneSessionHoldsAKeyUntilItReleasesIt) {
  const std::uint64_t first = lock("job", ann_, "ann's");
  EXPECT_EQ(first, index_);
  EXPECT_EQ(emittedEvents(), std::vector<std::string>{"acquired job"});
  const Outcome refusal = run(AcquireLock{"job", "bob's", bob_});
  EXPECT_EQ(refusal.code, OutcomeCode::Locked);
  EXPECT_EQ(refusal.version, first);
  EXPECT_EQ(refusal.message, "the lock is held by session " + ann_ + " (ann)");
  EXPECT_EQ(run(ReleaseLock{"job", "", bob_}).code, OutcomeCode::Locked);
  EXPECT_EQ(lock("job", ann_, "again"), first) << "the fencing number stays while the lock is held";
  EXPECT_EQ(get("job"), "again");

  ASSERT_TRUE(run(ReleaseLock{"job", "", ann_}).applied());
  EXPECT_EQ(emittedEvents(), std::vector<std::string>{"released job"});
  EXPECT_EQ(eventsOf<SessionChange>()[0].lockDelay, 0s);
  EXPECT_EQ(get("job"), "again") << "without bytes a value stays as it is";
  EXPECT_EQ(run(ReleaseLock{"job", "", ann_}).code, OutcomeCode::NotLocked);
  EXPECT_GT(lock("job", bob_), first);
}

TEST_F(SessionsAndLocks, ALockIsAdvisoryAndGoesWithItsValue) {
  lock("job", ann_);
  EXPECT_TRUE(run(SetValue{"job", "from a stranger", {}}).applied());
  EXPECT_EQ(holderOf("job"), ann_);
  ASSERT_TRUE(run(DeleteValue{"job", {}}).applied());
  EXPECT_EQ(emittedEvents(), std::vector<std::string>{"released job"});
  EXPECT_EQ(holderOf("job"), "nobody");
  EXPECT_TRUE(state().heldLocks.empty());
}

TEST_F(SessionsAndLocks, TheEndOfASessionReleasesAllItsKeysInOneStep) {
  lock("a", ann_), lock("b", ann_), lock("c", bob_);
  ASSERT_TRUE(run(EndSession{ann_, SessionEnd::Expired}).applied());
  EXPECT_EQ(emittedEvents(), (std::vector<std::string>{"released a", "released b", "ended expired"}));
  EXPECT_EQ(eventsOf<SessionChange>()[0].lockDelay, 15s);
  EXPECT_EQ(holderOf("a"), "nobody");
  EXPECT_EQ(holderOf("c"), bob_);
  EXPECT_EQ(get("a"), "");
  EXPECT_EQ(run(EndSession{ann_, SessionEnd::Expired}).code, OutcomeCode::NotFound);
  EXPECT_EQ(run(AcquireLock{"a", "", ann_}).code, OutcomeCode::NoSession);
}

TEST_F(SessionsAndLocks, ASessionCanTakeItsKeysAlong) {
  const std::string carl = begin({.lockDelay = 0s, .behavior = SessionBehavior::Delete});
  lock("leader", carl, "carl");
  ASSERT_TRUE(run(EndSession{carl, SessionEnd::CheckFailed}).applied());
  EXPECT_EQ(get("leader"), "(absent)");
  EXPECT_EQ(eventTypes(), (std::vector<std::string>{"session_change", "value_change", "session_change"}));
}

TEST_F(SessionsAndLocks, ASessionEndsWithItsNode) {
  addActive(2);
  const std::string there = begin({.node = "node-2"});
  lock("a", there);
  ASSERT_TRUE(run(status(2, NodeStatus::Down)).applied());
  EXPECT_EQ(holderOf("a"), there) << "a node that is down may come back";
  ASSERT_TRUE(run(RemoveNode{MemberId(2)}).applied());
  EXPECT_EQ(emittedEvents(), (std::vector<std::string>{"released a", "ended node_removed"}));
  EXPECT_EQ(run(CreateSession{{.node = "node-2"}}).code, OutcomeCode::NotFound);
}

TEST_F(SessionsAndLocks, AreInASnapshot) {
  lock("a", ann_), lock("b", bob_);
  auto restored = readSnapshot(writeSnapshot(state()));
  ASSERT_TRUE(std::holds_alternative<ClusterState>(restored)) << std::get<SnapshotError>(restored).message;
  builder_ = StateBuilder(std::get<ClusterState>(std::move(restored)));
  EXPECT_EQ(state().sessions.find(ann_)->spec, (SessionSpec{.name = "ann", .ttl = 15s}));
  ASSERT_TRUE(run(EndSession{ann_, SessionEnd::Deleted}).applied());
  EXPECT_EQ(holderOf("a"), "nobody");
  EXPECT_EQ(holderOf("b"), bob_);
}

TEST_F(SessionsAndLocks, LimitsAreExact) {
  EXPECT_EQ(run(CreateSession{{.ttl = 999ms}}).message, "ttl must be 1s to 48h, it is 999ms");
  EXPECT_EQ(run(CreateSession{{.lockDelay = 49h}}).code, OutcomeCode::InvalidArgument);
  EXPECT_EQ(run(CreateSession{{.name = std::string(256, 'n')}}).code, OutcomeCode::InvalidArgument);
  EXPECT_EQ(run(AcquireLock{"", "", ann_}).code, OutcomeCode::InvalidArgument);
  for (std::size_t i = 0; i < kMaxLocksOfSession; ++i) lock(std::to_string(i), ann_);
  EXPECT_EQ(run(AcquireLock{"one more", "", ann_}).code, OutcomeCode::QuotaExceeded);
  EXPECT_TRUE(run(AcquireLock{"7", "", ann_}).applied()) << "it has this one already";
}

TEST_F(SessionsAndLocks, ASessionEndsWhenACheckFailsThatItDependsOn) {
  addActive(2);
  const std::string there = begin({.node = "node-2", .checks = {"node"}});
  const std::string only = begin({.node = "node-2"});
  lock("a", there);
  ASSERT_TRUE(run(status(2, NodeStatus::Down)).applied());
  EXPECT_EQ(emittedEvents(), (std::vector<std::string>{"released a", "ended check_failed"}));
  EXPECT_NE(state().sessions.find(only), nullptr);
  EXPECT_TRUE(state().sessionsByCheck.empty());
  EXPECT_EQ(run(CreateSession{{.node = "node-2", .checks = {"node"}}}).code, OutcomeCode::CheckFails);
  EXPECT_EQ(run(CreateSession{{.node = "node-1", .checks = {"web"}}}).code, OutcomeCode::NotFound);
  EXPECT_EQ(run(CreateSession{{.checks = {"node"}}}).code, OutcomeCode::InvalidArgument);
}

TEST_F(SessionsAndLocks, ASessionEndsWithACheckOfAService) {
  ServiceRecord web;
  web.node = "node-1";
  web.spec = {"web", "web-1", "", 80, {}, {}};
  for (const char* id : {"alive", "quick"}) web.checks.emplace_back().spec.id = id;
  for (ServiceCheck& check : web.checks) check.status = CheckStatus::Passing;
  ASSERT_TRUE(run(RegisterService{web}).applied());
  const std::string alive = begin({.node = "node-1", .checks = {"alive"}});
  const std::string quick = begin({.node = "node-1", .checks = {"quick"}});
  lock("a", alive);
  ASSERT_TRUE(run(SetCheckStatuses{"node-1", {{"alive", CheckStatus::Warning, ""}}}).applied());
  EXPECT_EQ(holderOf("a"), alive);
  ASSERT_TRUE(run(SetCheckStatuses{"node-1", {{"alive", CheckStatus::Critical, ""}}}).applied());
  EXPECT_EQ(emittedEvents(), (std::vector<std::string>{"released a", "ended check_failed"}));
  EXPECT_EQ(run(CreateSession{{.node = "node-1", .checks = {"alive"}}}).code, OutcomeCode::CheckFails);
  ASSERT_TRUE(run(DeregisterService{"node-1", "web-1"}).applied());
  EXPECT_EQ(state().sessions.find(quick), nullptr) << "its check is there no more";
}

// Older nodes would stop at such a command.
TEST(SessionsBelowTheirLevel, AreRefused) {
  StateBuilder builder{ClusterState()};
  Command command;
  command.body = CreateCluster{clusterFacts(), nodeSpec(1)};
  ASSERT_TRUE(builder.apply(LogIndex(1), Term(1), command).applied());
  command.body = CreateSession{{.ttl = 15s}};
  EXPECT_EQ(builder.apply(LogIndex(2), Term(1), command).code, OutcomeCode::UpgradeNeeded);
}

}  // namespace
}  // namespace clusterkit
