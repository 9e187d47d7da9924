// Requests that the leader turns into commands of its own, with an Idempotency-Key: done once, also when
// another leader hears the repetition.
#include "controller/leader_duties.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/codec/command_codec.hpp"
#include "cluster/replication/scripted_cluster.hpp"

#include "cluster/codec/event_codec.hpp"
#include "net/named_key.hpp"
#include "support/held_workers.hpp"

namespace clusterkit::test {
namespace {

using namespace std::chrono_literals;
using Answer = std::shared_ptr<std::optional<Result<DutyResult>>>;

NodeSpec specOf(std::uint64_t number, std::uint64_t member) {
  NodeSpec spec;
  spec.id = "node-" + std::to_string(number);
  spec.member = MemberId(member);
  spec.boot = 1;
  spec.version = versionWithLevel("0.8.0", kOldestLiveLevel);
  spec.httpAddress = "10.0.0." + std::to_string(member) + ":8080";
  spec.transportAddress = "10.0.0." + std::to_string(member) + ":9080";
  return spec;
}

class Duties : public testing::Test {
 protected:
  // Nothing happens by itself: no health checks, no rebalance but by hand.
  static ControllerOptions quiet() {
    ControllerOptions settings;
    settings.healthChecks = HealthChecks::Disabled;
    settings.rebalance.delay = 1h;
    settings.rebalance.grace = 24h;
    return settings;
  }

  void SetUp() override {
    for (const std::uint64_t member : {1, 2}) {
      ScriptedNode& node = cluster_.start(member);
      NodeSpec self = specOf(member, member);
      self.transportKey = net::namedKey(self.id);
      duties_[member] = std::make_unique<LeaderDuties>(
          LeaderDuties::Parts{node.loop, node.log, node.coordinator, node.stack->transport(),
                              node.stack->consensus(), &planner_},
          quiet(), LeaderDuties::Founding{{}, self});
    }
    cluster_.found();
    apply(AddNode{specOf(2, 2), {}});
    apply(activate(2));
    const Member members[] = {{{MemberId(1), "a", ""}, MemberKind::Voter},
                              {{MemberId(2), "b", ""}, MemberKind::Learner}};
    for (auto& [member, duties] : duties_) cluster_.node(member).coordinator.members(members, LogIndex(1));
    elect(1, 2);
  }
  // The duties are destroyed before the cluster, so no probe may be on its way to them.
  void TearDown() override { cluster_.runFor(10ms); }
  void elect(std::uint64_t leader, std::uint64_t epoch) {
    cluster_.lead(leader, epoch);
    cluster_.runFor(100ms);  // the announcement is committed
    leader_ = leader;
  }

  static SetNodeStatus activate(std::uint64_t member) {
    return {MemberId(member), 0, NodeStatus::Active, {}, {}, Epoch()};
  }
  void apply(CommandBody body) {
    const auto fate = cluster_.propose(1, std::move(body));
    ASSERT_TRUE(cluster_.runUntil([&] { return fate->has_value(); }));
    ASSERT_TRUE((*fate)->outcome.applied()) << (*fate)->outcome.message << (*fate)->text;
  }
  Answer handle(const Duty& duty) {
    auto answer = std::make_shared<std::optional<Result<DutyResult>>>();
    duties_.at(leader_)->handle(duty, cluster_.node(leader_).loop.now() + 10s,
                                [answer](Result<DutyResult> result) { answer->emplace(std::move(result)); });
    return answer;
  }
  Answer rebalance(const std::string& key) { return handle(RebalanceDuty{key, {}}); }
  Answer remove(const std::string& node, const std::string& key) {
    return handle(RemoveDuty{node, RemoveNode::Consent::KeepLastCopies, key, {}});
  }
  // The index of the command that carried it out; 0 and the reason when it was not.
  std::uint64_t indexOf(const Answer& answer) {
    const auto planAndLook = [&] {
      planner_.runAll();
      return answer->has_value();
    };
    if (!cluster_.runUntil(planAndLook)) ADD_FAILURE() << "never answered";
    reason_ = *answer && !**answer ? (*answer)->failure().text : "";
    if (!*answer || !**answer) return 0;
    reason_ = (*answer)->value().outcomeMessage;
    return reason_.empty() ? (*answer)->value().index.value : 0;
  }
  const ClusterState& state() { return cluster_.node(leader_).coordinator.current(); }
  // All primaries on node 1, so that there is something to move again.
  void unbalance() {
    std::vector<OwnerChange> changes;
    for (std::uint32_t p = 0; p < 4; ++p)
      if (state().partitions->primaryOf(PartitionId(p)) != MemberId(1))
        changes.push_back({PartitionId(p), {MemberId(1), MemberId(2)}});
    ASSERT_FALSE(changes.empty());
    apply(PromoteReplicas{state().mapEpoch(), changes});
  }

  ScriptedCluster cluster_;
  HeldWorkers planner_;
  std::map<std::uint64_t, std::unique_ptr<LeaderDuties>> duties_;
  std::uint64_t leader_ = 1;
  std::string reason_;
};

TEST_F(Duties, ARefusedVoterChangeIsLoggedWithAReasonAlsoWhenTheConsensusGivesNone) {
  ScriptedNode& leader = cluster_.node(1);
  FakeConsensus& consensus = *leader.consensus.object;
  consensus.changes.clear();  // of the first term
  apply(AddNode{specOf(3, 3), {}});
  ASSERT_TRUE(cluster_.runUntil([&] { return consensus.changes.size() == 1; }));
  consensus.host.complete(consensus.changes.back(), CK_CONFLICT);
  ASSERT_TRUE(cluster_.runUntil([&] { return consensus.changes.size() == 2; })) << "it tries again";
  EXPECT_TRUE(leader.log.has("voter_change_refused status=conflict reason=\"another change is in progress"));
  consensus.host.fail(consensus.changes.back(), CK_CONFLICT, "in its own words");
  EXPECT_TRUE(cluster_.runUntil([&] { return leader.log.has("reason=\"in its own words\""); }));
}

TEST_F(Duties, DryRunsShareOnePlanThatIsComputedOffTheLoop) {
  const Answer first = handle(PreviewDuty()), second = handle(PreviewDuty());
  cluster_.runFor(100ms);
  EXPECT_FALSE(first->has_value());
  EXPECT_EQ(planner_.held(), 1U);
  planner_.runAll();
  cluster_.runFor(1ms);
  apply(SetValue{"unrelated", "", {}});
  const Answer later = handle(PreviewDuty()), manual = rebalance("r-1");
  ASSERT_TRUE(cluster_.runUntil([&] { return manual->has_value(); })) << "the rebalance uses the same plan";
  EXPECT_TRUE((*manual)->ok());
  for (const Answer& answer : {first, second, later}) {
    ASSERT_TRUE(answer->has_value() && (*answer)->ok());
    EXPECT_EQ((*answer)->value().moves.size(), 4U);
  }
}

TEST_F(Duties, RebalanceDoesNotUseAPlanWhoseInputChangedMeanwhile) {
  const Answer manual = rebalance("r-1");
  apply(DrainNode{MemberId(2)});
  EXPECT_EQ(indexOf(manual), 0U);
  EXPECT_EQ(reason_, "nothing to move");
  EXPECT_FALSE(state().partitions->ownsAny(MemberId(2)));
}

TEST_F(Duties, RebalanceIsRefusedAtOnceWhenAnAutomaticOneComesFirst) {
  RebalancePolicy acknowledged = quiet().rebalance;
  acknowledged.handoff = HandoffMode::Acknowledged;
  apply(SetRebalancePolicy{acknowledged});
  const Answer manual = rebalance("r-1");
  StartRebalance automatic;
  automatic.mapEpoch = state().mapEpoch();
  automatic.trigger = RebalanceTrigger::NodeJoin;
  automatic.handoff = HandoffMode::Acknowledged;
  automatic.moves = {{PartitionId(0), {MemberId(1), MemberId(2)}}};
  cluster_.propose(1, automatic);
  EXPECT_EQ(indexOf(manual), 0U);
  EXPECT_EQ(reason_, "a rebalance is in progress");
}

TEST_F(Duties, DryRunIsRefusedWhenLeadershipChangesDuringThePlan) {
  const Answer preview = handle(PreviewDuty());
  elect(2, 3);
  EXPECT_EQ(indexOf(preview), 0U);
  EXPECT_EQ((*preview)->failure().status, Status::NotLeader);
}

TEST_F(Duties, ARepeatedRebalanceIsStartedOnceAndGetsTheFirstPlan) {
  const std::uint64_t plan = indexOf(rebalance("r-1"));
  ASSERT_NE(plan, 0U) << reason_;
  ASSERT_TRUE(cluster_.runUntil([&] { return !state().rebalance; }));
  unbalance();
  EXPECT_EQ(indexOf(rebalance("r-1")), plan) << reason_;
  elect(2, 3);
  EXPECT_EQ(indexOf(rebalance("r-1")), plan) << "another leader knows it too: " << reason_;
  EXPECT_EQ(state().lastRebalance->rebalance.plan.value, plan) << "nothing was started meanwhile";
  EXPECT_GT(indexOf(rebalance("r-2")), plan) << "another key is another request";
}

TEST_F(Duties, ARepetitionWhileTheFirstIsUnderWayWaitsForItsResult) {
  const Answer first = rebalance("r-1");
  const Answer again = rebalance("r-1");
  const Answer other = rebalance("r-2");
  const std::uint64_t plan = indexOf(first);
  EXPECT_NE(plan, 0U);
  EXPECT_EQ(indexOf(again), plan);
  EXPECT_EQ(indexOf(other), 0U);
  EXPECT_EQ(reason_, "a rebalance by hand is being planned");
}

TEST_F(Duties, ARepeatedRemovalGetsTheFirstAnswerAndTakesNobodyElse) {
  ASSERT_NE(indexOf(remove("node-2", "d-1")), 0U) << reason_;
  const std::uint64_t removed = indexOf(remove("node-2", "d-1"));
  EXPECT_NE(removed, 0U) << "the node is gone, as it should be: " << reason_;
  apply(AddNode{specOf(2, 22), {}});  // the same id with a new data folder
  EXPECT_EQ(indexOf(remove("node-2", "d-1")), removed) << reason_;
  EXPECT_NE(state().findNode(MemberId(22)), nullptr);
  EXPECT_EQ(indexOf(remove("node-1", "d-1")), 0U);
  EXPECT_EQ(reason_, "this idempotency key was used with another request");
}

TEST_F(Duties, WhatTheLeaderDoesOnRequestNamesWhoAsked) {
  const auto lastBy = [&](std::string_view type) {
    for (EventSeq seq = state().events.newest(); state().events.contains(seq); seq = EventSeq(seq.value - 1))
      if (const auto event = findEvent(state(), seq); eventType(event->body) == type) return event->by;
    return "no " + std::string(type);
  };
  ASSERT_NE(indexOf(handle(RebalanceDuty{"r-1", {}, "token deploy"})), 0U) << reason_;
  EXPECT_EQ(lastBy("rebalance_start"), "token deploy");
  ASSERT_TRUE(cluster_.runUntil([&] { return !state().rebalance; }));
  EXPECT_EQ(lastBy("rebalance_complete"), "") << "that is the leader's own doing";
  const auto keep = RemoveNode::Consent::KeepLastCopies;
  ASSERT_NE(indexOf(handle(RemoveDuty{"node-2", keep, {}, {}, "certificate alice"})), 0U) << reason_;
  EXPECT_EQ(lastBy("node_leave"), "certificate alice");
}

// An old node would stop at the command that raises the level, and its version is not applied yet.
TEST_F(Duties, TheLevelDoesNotRiseOverANodeThatIsJustBeingTakenIn) {
  std::uint64_t boot = 10;
  const auto announce = [&](std::uint64_t member, const std::string& version) {
    NodeSpec spec = state().findNode(MemberId(member))->spec;
    spec.boot = ++boot;
    spec.version = version;
    spec.transportAddress = member == 1 ? "a" : "b";  // where the consensus knows it
    return handle(AnnounceDuty{encodeCommand({{MemberId(member), 0, 1}, {}, {}, RejoinNode{spec, {}}})});
  };
  for (const std::uint64_t member : {1, 2})
    EXPECT_NE(indexOf(announce(member, versionWithLevel("0.9.0", kNewestLevel))), 0U) << reason_;
  cluster_.commits = false;
  const Answer goesBack = announce(2, versionWithLevel("0.8.0", kOldestLiveLevel));
  cluster_.runFor(10ms);
  EXPECT_EQ(indexOf(handle(FinishUpgradeDuty())), 0U);
  EXPECT_EQ(reason_, "another node is joining");
  cluster_.commits = true;
  cluster_.commitAll();
  EXPECT_NE(indexOf(goesBack), 0U);
  EXPECT_EQ(indexOf(handle(FinishUpgradeDuty())), 0U);
  EXPECT_EQ(reason_, "the upgrade cannot be finished: upgrade or remove node-2 (0.8.0+level.7)");
  EXPECT_NE(indexOf(announce(2, versionWithLevel("0.9.0", kNewestLevel))), 0U);
  EXPECT_NE(indexOf(handle(FinishUpgradeDuty{"token deploy"})), 0U);
  EXPECT_EQ(state().level, kNewestLevel);
  EXPECT_EQ(findEvent(state(), state().events.newest())->by, "token deploy");
}

TEST_F(Duties, AnAnnouncementCannotGiveAMemberTheNameOfAnotherCertificate) {
  const Member members[] = {{{MemberId(1), "a", net::namedKey("node-1")}, MemberKind::Voter},
                            {{MemberId(2), "b", net::namedKey("node-2")}, MemberKind::Learner}};
  cluster_.node(1).coordinator.members(members, LogIndex(2));
  const auto announce = [&](const std::string& name) {
    NodeSpec spec = state().findNode(MemberId(2))->spec;
    ++spec.boot;
    spec.transportAddress = "b";
    spec.transportKey = net::namedKey(name);
    return handle(AnnounceDuty{encodeCommand({{MemberId(2), 0, 1}, {}, {}, RejoinNode{spec, {}}})});
  };
  EXPECT_EQ(indexOf(announce("alice")), 0U);
  EXPECT_THAT(reason_, testing::HasSubstr("is of 'alice', and the member is known as 'node-2'"));
  EXPECT_NE(indexOf(announce("node-2")), 0U) << reason_;
}

TEST_F(Duties, NobodyJoinsUntilTheLeadersNewNameIsStored) {
  const auto joinWhileKnownAs = [&](const std::string& name, std::uint64_t index) {
    const Member alone[] = {{{MemberId(1), "a", net::namedKey(name)}, MemberKind::Voter}};
    cluster_.node(1).coordinator.members(alone, LogIndex(index));
    indexOf(handle(JoinDuty{{}, encodeCommand({{MemberId(3), 0, 1}, {}, {}, AddNode{specOf(3, 3), {}}})}));
    return reason_;
  };
  EXPECT_EQ(joinWhileKnownAs("its old name", 2),
            "the new name of the leader's certificate is not stored yet");
  EXPECT_THAT(joinWhileKnownAs("node-1", 3), testing::HasSubstr("cannot be reached from the leader"))
      << "the next step of a join";
}

TEST_F(Duties, NorDoesANodeOfARestoredStateBecomeAMemberUntilThen) {
  ScriptedNode& leader = cluster_.node(1);
  leader.consensus.object->changes.clear();  // of the first term
  const Member alone[] = {{{MemberId(1), "a", net::namedKey("its old name")}, MemberKind::Voter}};
  leader.coordinator.members(alone, LogIndex(2));
  ASSERT_TRUE(cluster_.runUntil([&] { return leader.log.has("certificate is not stored yet"); }));
  EXPECT_TRUE(leader.consensus.object->changes.empty());
}

class SessionDuties : public Duties {
 protected:
  void SetUp() override {
    Duties::SetUp();
    for (const std::uint64_t member : {1, 2}) {
      NodeSpec spec = state().findNode(MemberId(member))->spec;
      spec.version = versionWithLevel("0.9.0", kNewestLevel);
      apply(UpdateNode{spec});
    }
    apply(RaiseLevel{kNewestLevel});
    ann_ = begin();
    bob_ = begin();
  }
  std::string begin() {
    const auto created = cluster_.propose(leader_, CreateSession{{.ttl = 2s, .lockDelay = 1s}});
    EXPECT_TRUE(cluster_.runUntil([&] { return created->has_value(); }));
    return sessionId(state().facts->seed, (*created)->outcome.index);
  }
  std::uint64_t renew(const std::string& id) { return indexOf(handle(RenewSessionDuty{id})); }
  std::uint64_t lock(const std::string& id, const std::string& request = "") {
    Command command;
    command.body = AcquireLock{"job", "", id};
    if (!request.empty()) command.idempotency = Idempotency{request, {}};
    return indexOf(handle(AcquireLockDuty{encodeCommand(command)}));
  }
  bool lives(const std::string& id) { return state().sessions.find(id) != nullptr; }

  std::string ann_, bob_;
};

TEST_F(SessionDuties, ATransactionHandsALockOver) {
  using Kind = ConsulChange::Kind;
  const auto change = [](Kind kind, const std::string& session) {
    return ConsulChange{.kind = kind, .key = "job", .session = session};
  };
  const auto run = [this](std::vector<ConsulChange> changes) {
    Command command;
    command.body = ChangeConsulValues{std::move(changes)};
    return indexOf(handle(AcquireLockDuty{encodeCommand(command)}));
  };
  ASSERT_NE(run({change(Kind::Lock, ann_)}), 0U) << reason_;
  EXPECT_EQ(run({change(Kind::Unlock, bob_), change(Kind::Lock, bob_)}), 0U) << "only its holder unlocks it";
  EXPECT_NE(run({change(Kind::Unlock, ann_), change(Kind::Lock, bob_)}), 0U) << reason_;
  EXPECT_EQ(run({change(Kind::Delete, ""), change(Kind::Lock, ann_)}), 0U)
      << "that would skip the lock delay";
  EXPECT_EQ(state().findLock(LockSpace::Consul, "job")->session, bob_);
}

TEST_F(SessionDuties, OnlyTheFormerHolderGetsADeletedLockBeforeItsDelayHasPassed) {
  ASSERT_NE(lock(ann_), 0U) << reason_;
  apply(DeleteValue{"job", {}});
  EXPECT_EQ(lock(bob_), 0U);
  EXPECT_THAT(reason_, testing::HasSubstr("nobody gets the lock for another"));
  EXPECT_NE(lock(ann_), 0U) << reason_;
  apply(DeleteValue{"job", {}});
  cluster_.runFor(1100ms);
  EXPECT_NE(lock(bob_), 0U) << reason_;
}

TEST_F(SessionDuties, ALockThatIsLostBetweenTwoRequestsInFlightGoesOnlyToTheFirst) {
  const auto request = [this](const std::string& session) {
    Command command;
    command.body = AcquireLock{"job", "", session};
    return handle(AcquireLockDuty{encodeCommand(command)});
  };
  const Answer first = request(ann_);
  cluster_.propose(leader_, DeleteValue{"job", {}});
  const Answer second = request(bob_);
  EXPECT_NE(indexOf(first), 0U) << reason_;
  EXPECT_EQ(indexOf(second), 0U);
  EXPECT_EQ(state().findValue("job"), nullptr);
}

TEST_F(SessionDuties, ASessionThatNobodyRenewsEndsAndItsLockIsKeptBackForAWhile) {
  const std::uint64_t first = lock(ann_, "first");
  ASSERT_NE(first, 0U) << reason_;
  EXPECT_EQ(lock(bob_), 0U);
  EXPECT_EQ(reason_, "the lock is held by session " + ann_);
  cluster_.runFor(1500ms);
  ASSERT_NE(renew(bob_), 0U) << reason_;
  cluster_.runFor(600ms);
  EXPECT_FALSE(lives(ann_));
  EXPECT_TRUE(lives(bob_));
  EXPECT_EQ(renew(ann_), 0U);
  EXPECT_EQ(reason_, "there is no session " + ann_);
  EXPECT_EQ(lock(bob_), 0U);
  EXPECT_THAT(reason_, testing::HasSubstr("nobody gets the lock for another"));
  EXPECT_EQ(lock(ann_, "first"), first) << "a repeated request gets the first answer";
  cluster_.runFor(1s);
  EXPECT_GT(lock(bob_), first) << reason_;
}

TEST_F(SessionDuties, AnotherLeaderGivesTheWholeTimeAgainAndKnowsTheDelays) {
  ASSERT_NE(lock(ann_), 0U) << reason_;
  cluster_.runFor(1900ms);
  elect(2, 3);
  cluster_.runFor(1700ms);
  EXPECT_TRUE(lives(ann_));
  ASSERT_NE(renew(bob_), 0U) << reason_;
  cluster_.runFor(400ms);
  EXPECT_FALSE(lives(ann_));
  elect(1, 4);
  EXPECT_EQ(lock(bob_), 0U);
  EXPECT_THAT(reason_, testing::HasSubstr("nobody gets the lock for another"));
}

}  // namespace
}  // namespace clusterkit::test
