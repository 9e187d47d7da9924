// Tests that every way to remove a locked key applies the lock delay, unless the holder proves its identity.
#include <gmock/gmock.h>

#include "cluster/apply/state_fixture.hpp"

namespace clusterkit {
namespace {

class DeletedLock : public StateFixture {
 protected:
  void bootstrap(FeatureLevel level) {
    NodeSpec spec = nodeSpec(1);
    spec.version = versionWithLevel("0.9.0", kNewestLevel);
    ASSERT_TRUE(run(CreateCluster{clusterFacts(), spec, level}).applied());
    holder_ = sessionId(state().facts->seed, run(CreateSession{{.ttl = 15s, .lockDelay = 7s}}).index);
  }
  Fence lock(const std::string& key) {
    const Outcome outcome = run(AcquireLock{key, "", holder_});
    EXPECT_TRUE(outcome.applied()) << outcome.message;
    return {.group = "", .name = key, .number = LogIndex(outcome.version)};
  }
  // Returns the lock delays that the command has started, in the order of their keys.
  std::vector<Duration> delaysAfter(CommandBody body) {
    const Outcome outcome = run(std::move(body));
    EXPECT_TRUE(outcome.applied()) << outcome.message;
    std::vector<Duration> delays;
    for (const SessionChange& change : eventsOf<SessionChange>()) delays.push_back(change.lockDelay);
    return delays;
  }
  static ChangeValues deleteAllJobs(std::vector<ValueCondition> conditions = {}) {
    return {std::move(conditions), {{.kind = ValueOperation::Kind::DeletePrefix, .key = "jobs/"}}};
  }

  std::string holder_;
};

TEST_F(DeletedLock, IsDelayedAfterADeletionOfItsKeyOrPrefix) {
  bootstrap(kNewestLevel);
  lock("jobs/a");
  EXPECT_THAT(delaysAfter(DeleteValue{"jobs/a", {}}), testing::ElementsAre(7s));
  lock("jobs/a");
  lock("jobs/b");
  EXPECT_THAT(delaysAfter(deleteAllJobs()), testing::ElementsAre(7s, 7s));
}

TEST_F(DeletedLock, IsDelayedWhenItsKeyExpires) {
  bootstrap(kNewestLevel);
  lock("jobs/a");
  const std::uint64_t version =
      run(SetValue{.key = "jobs/a", .bytes = "x", .expectedVersion = {}, .ttl = 1s}).version;
  EXPECT_THAT(delaysAfter(ExpireValues{{{"jobs/a", version}}}), testing::ElementsAre(7s));
}

TEST_F(DeletedLock, IsDelayedAfterADeletionThroughConsul) {
  using Kind = ConsulChange::Kind;
  bootstrap(kNewestLevel);
  for (const Kind kind : {Kind::Delete, Kind::DeleteTree}) {
    ASSERT_TRUE(run(ChangeConsulValues{{{.kind = Kind::Lock, .key = "job", .session = holder_}}}).applied());
    EXPECT_THAT(delaysAfter(ChangeConsulValues{{{.kind = kind, .key = "job"}}}), testing::ElementsAre(7s));
  }
}

TEST_F(DeletedLock, IsFreeAtOnceOnlyIfTheDeletionIsFencedByThatLock) {
  bootstrap(kNewestLevel);
  EXPECT_THAT(delaysAfter(DeleteValue{.key = "jobs/a", .expectedVersion = {}, .fence = lock("jobs/a")}),
              testing::ElementsAre(0s));
  lock("jobs/a");
  const Fence other = lock("jobs/b");
  EXPECT_THAT(delaysAfter(DeleteValue{.key = "jobs/a", .expectedVersion = {}, .fence = other}),
              testing::ElementsAre(7s));
  lock("jobs/a");
  EXPECT_THAT(delaysAfter(deleteAllJobs({{.key = "", .fence = other}})), testing::ElementsAre(7s, 0s));
}

TEST_F(DeletedLock, HasNoDelayInTheLogOfAnOlderFeatureLevel) {
  bootstrap(kDeletionDelayLevel - 1);
  lock("jobs/a");
  EXPECT_THAT(delaysAfter(DeleteValue{"jobs/a", {}}), testing::ElementsAre(0s));
}

}  // namespace
}  // namespace clusterkit
