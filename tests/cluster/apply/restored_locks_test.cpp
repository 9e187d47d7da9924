// What a restore or a recovery does to the locks and services of programs that may still run.
#include "cluster/apply/application_fixture.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit {
namespace {

class RestoredLocks : public ApplicationFixture {
 protected:
  void SetUp() override { found(0x11); }

  std::string hold(const std::string& key, SessionSpec spec) {
    const std::string session = sessionId(state().facts->seed, must(CreateSession{std::move(spec)}));
    must(AcquireLock{key, "", session});
    return session;
  }
  const LockRecord* lockOf(std::string_view key) const { return state().findLock(LockSpace::Values, key); }
};

TEST_F(RestoredLocks, WaitForAHolderThatTheBackupDoesNotKnow) {
  restore(ClusterState(state()), 1);
  EXPECT_EQ(state().lockWait, 1min);
  must(ResumeLocks{});
  EXPECT_EQ(state().lockWait, 0s);
}

TEST_F(RestoredLocks, WaitAsLongAsAnySessionHasEverHad) {
  must(EndSession{hold("job", {.ttl = 10min, .lockDelay = 30s}), SessionEnd::Deleted});
  const ClusterState backup = state();
  restore(backup, 1);
  EXPECT_EQ(state().lockWait, 10min + 30s);
  restore(backup, 1, {.lockWait = 5s});
  EXPECT_EQ(state().lockWait, 5s) << "the operator knows better";
}

TEST_F(RestoredLocks, AreLostByAHolderThatCanNoticeIt) {
  const std::string timed = hold("job", {.ttl = 15s}), endless = hold("other", {.node = "node-2", .ttl = 0s});
  const LogIndex before = lockOf("other")->index;
  restore(ClusterState(state()), 1);
  EXPECT_EQ(state().sessions.find(timed), nullptr) << "another one may have had the lock since";
  EXPECT_EQ(lockOf("job"), nullptr);
  EXPECT_EQ(lockOf("other")->session, endless);
  EXPECT_GT(lockOf("other")->index.value, before.value + 1'000'000) << "above the numbers of lost holders";
}

TEST_F(RestoredLocks, AreLostByAStandbyThatHasTakenOneSinceTheBackup) {
  must(CreateSession{{.name = "standby", .ttl = 1h}});
  restore(ClusterState(state()), 1);
  EXPECT_TRUE(state().sessions.empty()) << "it would go on renewing, and take itself for the holder";
}

TEST_F(RestoredLocks, OfAnOlderVersionWaitAlsoWhenTheLevelIsKept) {
  found(0x11, 1);
  const ClusterState backup = state();
  restore(backup, 1);
  EXPECT_EQ(state().level, kNewestLevel);
  EXPECT_EQ(state().lockWait, 1min);
  restore(backup, 1, {.keepsLevel = true});
  EXPECT_EQ(state().level, kOldestLiveLevel);
  EXPECT_EQ(state().lockWait, 1min);
}

TEST_F(RestoredLocks, KeepingTheLevelNeverLowersIt) {
  found(0x11, kNewestLevel);
  restore(ClusterState(state()), 1, {.keepsLevel = true});
  EXPECT_EQ(state().level, kNewestLevel);
}

using RestoredServices = RestoredLocks;

TEST_F(RestoredServices, ComeBackWithTheirNodeAndWaitForTheirChecks) {
  ServiceRecord web;
  web.node = "node-2";
  web.spec = {"web", "web-1", "", 8080, {"eu"}, {}};
  web.checks.emplace_back().spec.id = "alive";
  web.checks[0].status = CheckStatus::Passing;
  must(RegisterService{web});
  restore(ClusterState(state()), 1);
  restore(ClusterState(state()), 1);  // before the node has come
  EXPECT_EQ(findService(state(), "node-2", "web-1"), nullptr);
  join(2);
  const ServiceRecord* back = findService(state(), "node-2", "web-1");
  ASSERT_NE(back, nullptr);
  EXPECT_EQ(back->spec, web.spec);
  EXPECT_EQ(back->checks.at(0).status, CheckStatus::Critical);
  EXPECT_TRUE(state().parkedServices.empty());
}

}  // namespace
}  // namespace clusterkit
