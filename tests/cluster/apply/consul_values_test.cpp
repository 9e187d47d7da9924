// The values of Consul's clients: transactions, locks, and the indexes that watchers wait behind.
#include <gtest/gtest.h>

#include "base/cluster_generation.hpp"
#include "cluster/apply/restored_state.hpp"
#include "cluster/apply/state_fixture.hpp"
#include "cluster/model/consul_values.hpp"

namespace clusterkit {
namespace {

using Verb = ConsulChange::Kind;

class ConsulValues : public StateFixture {
 protected:
  void SetUp() override {
    ASSERT_TRUE(run(CreateCluster{clusterFacts(), upgraded(1), kNewestLevel}).applied());
    ann_ = session();
    bob_ = session(SessionBehavior::Delete);
  }

  std::string session(SessionBehavior behavior = SessionBehavior::Release) {
    SessionSpec spec;
    spec.behavior = behavior;
    return sessionId(state().facts->seed, run(CreateSession{spec}).index);
  }
  Outcome change(std::vector<ConsulChange> changes) { return run(ChangeConsulValues{std::move(changes)}); }
  Outcome set(const std::string& key, const std::string& bytes) { return change({{Verb::Set, key, bytes}}); }
  Outcome lock(const std::string& key, const std::string& who) {
    return change({{Verb::Lock, key, who, 0, {}, who}});
  }
  const ConsulValue* at(const std::string& key) { return state().consulValues.find(key); }
  std::string holderOf(const std::string& key) {
    const LockRecord* lock = state().findLock(LockSpace::Consul, key);
    return lock != nullptr ? lock->session : "";
  }

  std::string ann_, bob_;
};

TEST_F(ConsulValues, AreSetAndDeletedAtTheIndexTheyHave) {
  const LogIndex created = set("a", "1").index;
  EXPECT_EQ(change({{Verb::Set, "a", "2", 0, 0}}).code, OutcomeCode::VersionConflict) << "0: only a new one";
  EXPECT_TRUE(change({{Verb::Set, "a", "2", 7, created.value}}).applied());
  EXPECT_EQ(at("a")->createdAt, created);
  EXPECT_EQ(at("a")->flags, 7U);
  EXPECT_EQ(change({{Verb::Delete, "a", "", 0, created.value}}).code, OutcomeCode::VersionConflict);
  EXPECT_TRUE(change({{Verb::Delete, "a"}}).applied());
  EXPECT_TRUE(change({{Verb::Delete, "a"}}).applied()) << "it is gone already";
  EXPECT_EQ(at("a"), nullptr);
  EXPECT_EQ(state().findValue("a"), nullptr);
}

TEST_F(ConsulValues, DeletingALargeTreeReleasesItsLocksAndWakesEveryWatcherBelowIt) {
  for (int i = 0; i < 10'100; ++i) set("tree/" + std::to_string(i) + "/key", "v");
  lock("tree/1/key", ann_);
  set("treetop", "stays");
  std::vector<TreeIndex> watchers{TreeIndex(""), TreeIndex("tree/"), TreeIndex("tree/1/"),
                                  TreeIndex("tree/9999/")};
  for (TreeIndex& watcher : watchers) watcher.at(state());
  const LogIndex deleted = change({{Verb::DeleteTree, "tree/"}}).index;
  EXPECT_EQ(state().consulValues.size(), 1U);
  EXPECT_TRUE(state().locks.empty());
  for (int i = 0; i < 999; ++i)
    set("other", std::to_string(i));  // the record of recent changes is full again
  for (TreeIndex& watcher : watchers) EXPECT_GE(watcher.at(state()), deleted);
  EXPECT_EQ(TreeIndex("tree/").at(state()), deleted);
}

TEST_F(ConsulValues, ATransactionIsMadeAsAWholeOrNotAtAll) {
  set("a", "1");
  const Outcome refusal =
      change({{Verb::Set, "b", "1"}, {Verb::Lock, "a", "", 0, {}, ann_}, {Verb::Check, "c", "", 0, 9}});
  EXPECT_EQ(refusal.code, OutcomeCode::VersionConflict);
  EXPECT_EQ(refusal.version, 2U) << "the operation that was refused";
  EXPECT_EQ(at("b"), nullptr);
  EXPECT_EQ(holderOf("a"), "");
  EXPECT_TRUE(
      change({{Verb::Set, "b", "1"}, {Verb::Lock, "b", "2", 0, {}, ann_}, {Verb::Delete, "a"}}).applied());
  EXPECT_EQ(holderOf("b"), ann_);
}

TEST_F(ConsulValues, OneSessionHoldsAKeyAndItsEndWakesWhoWaits) {
  EXPECT_TRUE(lock("leader", ann_).applied());
  EXPECT_TRUE(lock("leader", ann_).applied());
  EXPECT_EQ(at("leader")->timesLocked, 1U) << "it had the lock already";
  EXPECT_EQ(lock("leader", bob_).code, OutcomeCode::Locked);
  EXPECT_TRUE(set("leader", "by hand").applied()) << "locks are advisory";
  EXPECT_EQ(holderOf("leader"), ann_);
  const LogIndex end = run(EndSession{ann_, SessionEnd::Expired}).index;
  EXPECT_EQ(holderOf("leader"), "");
  EXPECT_EQ(at("leader")->changedAt, end);
  EXPECT_TRUE(lock("leader", bob_).applied());
  EXPECT_EQ(at("leader")->timesLocked, 2U);
  run(EndSession{bob_, SessionEnd::Expired});
  EXPECT_EQ(at("leader"), nullptr) << "the behavior of this session";
}

TEST_F(ConsulValues, ATreeHasTheIndexOfItsLastChangeAlsoOfADeletion) {
  set("app/a", "1");
  const LogIndex b = set("app/b", "1").index;
  TreeIndex watcher("app/");
  EXPECT_EQ(watcher.at(state()), b);
  set("other", "1");
  EXPECT_EQ(watcher.at(state()), b);
  EXPECT_EQ(TreeIndex("app/").at(state()), b);
  const LogIndex gone = change({{Verb::Delete, "app/a"}}).index;
  EXPECT_EQ(watcher.at(state()), gone);
  EXPECT_EQ(TreeIndex("app/").at(state()), gone);
  const LogIndex all = change({{Verb::DeleteTree, "app/"}}).index;
  EXPECT_EQ(watcher.at(state()), all);
  EXPECT_EQ(TreeIndex("app/").at(state()), all);
}

TEST_F(ConsulValues, AWatcherMissesNothingWhenThousandsOfOthersChange) {
  TreeIndex watcher("app/");
  const LogIndex before = set("app/a", "1").index;
  EXPECT_EQ(watcher.at(state()), before);
  const LogIndex change = set("app/a", "2").index;
  for (int i = 0; i < 1500; ++i) set("other/" + std::to_string(i % 10), "x");
  EXPECT_EQ(watcher.at(state()), change);
}

TEST_F(ConsulValues, ShareTheQuotaWithAllOtherValues) {
  const std::uint64_t quota = state().facts->valueQuotaBytes;
  std::uint64_t used = 0;
  for (int i = 0; used < quota; ++i, used += kMaxConsulValueBytes)
    if (!set("k" + std::to_string(i), std::string(kMaxConsulValueBytes, 'x')).applied()) break;
  EXPECT_EQ(run(SetValue{"one more", std::string(kMaxConsulValueBytes, 'x'), {}}).code,
            OutcomeCode::QuotaExceeded);
}

class ConsulIndexes : public StateFixture {
 protected:
  void createAt(FeatureLevel level) {
    NodeSpec spec = nodeSpec(1);
    spec.version = versionWithLevel("0.8.0", kNewestLevel);
    ASSERT_TRUE(run(CreateCluster{clusterFacts(), spec, level}).applied());
  }
  LogIndex change(Verb verb, const std::string& key) {
    return run(ChangeConsulValues{{{verb, key, std::to_string(index_)}}}).index;
  }
  LogIndex setAndDelete(const std::string& key) {
    change(Verb::Set, key);
    return change(Verb::Delete, key);
  }
  // Runs `body` here and on another node.
  void runOnBoth(StateBuilder& other, const CommandBody& body) {
    const Outcome outcome = run(body);
    ASSERT_TRUE(outcome.applied()) << outcome.message;
    other.apply(outcome.index, term_, {{MemberId(1), 1, sequence_}, now_, {}, body, by_});
  }
  void writeSamples() {
    change(Verb::Set, "kept/a");
    change(Verb::Set, "shrunk/a");
    setAndDelete("shrunk/b");
    setAndDelete("emptied/a");
    change(Verb::Set, "other");
    run(SetValue{"native", "1", {}});
  }
  ClusterState restarted() const { return std::get<ClusterState>(readSnapshot(writeSnapshot(state()))); }
  static std::vector<std::uint64_t> indexesIn(const ClusterState& state) {
    std::vector<std::uint64_t> indexes;
    for (const char* prefix : {"kept/", "shrunk/", "emptied/", "absent/"}) {
      indexes.push_back(TreeIndex(prefix).at(state).value);
      indexes.push_back(keyIndex(state, std::string(prefix) + "a").value);
    }
    return indexes;
  }
};

TEST_F(ConsulIndexes, StayTheSameAfterASnapshotAndAfterWritesToOtherKeys) {
  createAt(kNewestLevel);
  writeSamples();
  const auto before = indexesIn(state());
  EXPECT_EQ(indexesIn(restarted()), before);
  setAndDelete("elsewhere");
  EXPECT_EQ(indexesIn(state()), before);
  EXPECT_EQ(indexesIn(restarted()), before);
}

TEST_F(ConsulIndexes, ShowAWaitingQueryADeletionThatArrivedInASnapshot) {
  createAt(kNewestLevel);
  writeSamples();
  TreeIndex watcher("kept/");
  watcher.at(state());
  const LogIndex deleted = change(Verb::Delete, "kept/a");
  change(Verb::Set, "other");
  EXPECT_EQ(watcher.at(restarted()), deleted);
  EXPECT_EQ(keyIndex(restarted(), "kept/a"), deleted);
}

TEST_F(ConsulIndexes, AgreeAfterTheUpgradeBetweenNodesWithDifferentSnapshots) {
  createAt(kConsulIndexLevel - 1);
  writeSamples();
  StateBuilder other(restarted());
  EXPECT_TRUE(other.state().consulIndex.deletedAt.empty()) << "the snapshot has the format of 0.7";
  EXPECT_EQ(stateHash(other.state()), stateHash(state()));
  const auto before = indexesIn(other.state());
  runOnBoth(other, RaiseLevel{kConsulIndexLevel});
  runOnBoth(other, ChangeConsulValues{{{Verb::Delete, "other"}}});
  EXPECT_EQ(stateHash(other.state()), stateHash(state()));
  const auto after = indexesIn(state());
  EXPECT_EQ(indexesIn(other.state()), after);
  for (std::size_t i = 0; i < after.size(); ++i) EXPECT_GE(after[i], before[i]) << i;
}

TEST_F(ConsulIndexes, IgnoreASnapshotFromBeforeTheClusterWasCreated) {
  change(Verb::Set, "refused");
  StateBuilder other(restarted());
  runOnBoth(other, CreateCluster{clusterFacts(), upgraded(1), kNewestLevel});
  EXPECT_EQ(stateHash(other.state()), stateHash(state()));
}

TEST_F(ConsulIndexes, NeverFallWhenOldDeletionsAreForgotten) {
  createAt(kNewestLevel);
  writeSamples();
  const auto before = indexesIn(state());
  TreeIndex watcher("shrunk/");
  const auto longKey = [](int number) {
    return std::to_string(10'000 + number).append(kMaxKeyBytes - 5, 'k');
  };
  for (int i = 0; i < 2047; ++i) setAndDelete(longKey(i));
  EXPECT_EQ(indexesIn(state()), before);
  StateBuilder other(restarted());
  watcher.at(state());
  runOnBoth(other, ChangeConsulValues{{{Verb::Set, longKey(2047)}, {Verb::Delete, longKey(2047)}}});
  EXPECT_EQ(state().consulIndex.deletedAt.size(), 1U) << "the deleted keys exceeded 1 MiB";
  EXPECT_EQ(watcher.at(state()), TreeIndex("shrunk/").at(state()));
  EXPECT_EQ(stateHash(other.state()), stateHash(state()));
  const auto after = indexesIn(state());
  EXPECT_EQ(indexesIn(restarted()), after);
  for (std::size_t i = 0; i < after.size(); ++i) EXPECT_GE(after[i], before[i]) << i;
}

TEST_F(ConsulIndexes, RiseAtARestoreAboveWhatWatchersHaveSeenSinceTheBackup) {
  createAt(kNewestLevel);
  writeSamples();
  const ClusterState backup = restarted();
  const LogIndex lost = change(Verb::Set, "absent/a");
  NewLife life{};
  life.cluster = nextGeneration(backup.facts->id, 1).value();
  life.survivor = MemberId(1);
  life.now = now_ + 1min;
  const ClusterState restored = restoredState(backup, life);
  EXPECT_GT(TreeIndex("absent/").at(restored), lost);
  EXPECT_GT(keyIndex(restored, "absent/a"), lost);
}

}  // namespace
}  // namespace clusterkit
