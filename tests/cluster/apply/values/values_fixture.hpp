// A cluster at feature level 2, with space for 8 MiB of values and 20 outcomes.
#pragma once

#include "cluster/apply/state_fixture.hpp"

namespace clusterkit {

inline ValueOperation toPut(std::string key, SharedText bytes, Duration ttl = {}) {
  return {ValueOperation::Kind::Put, std::move(key), std::move(bytes), ttl};
}
inline ValueOperation toGet(std::string key) { return {ValueOperation::Kind::Get, std::move(key)}; }
inline ValueOperation toDelete(std::string key) { return {ValueOperation::Kind::Delete, std::move(key)}; }
inline ValueOperation toDeletePrefix(std::string key) {
  return {ValueOperation::Kind::DeletePrefix, std::move(key)};
}

class ValuesFixture : public StateFixture {
 protected:
  void SetUp() override {
    CreateCluster creation{clusterFacts(), nodeSpec(1), 2};
    creation.firstNode.version = versionWithLevel("0.3.0", 2);
    creation.facts.valueQuotaBytes = 8 * kMaxValueBytes;
    creation.facts.idempotencyRetain = 20;
    ASSERT_TRUE(run(creation).applied());
  }

  // Acquires the key's lock for a new session, and returns the fencing number.
  LogIndex acquire(const std::string& key) {
    const std::string session = sessionId(state().facts->seed, run(CreateSession{}).index);
    const Outcome outcome = run(AcquireLock{key, "", session});
    EXPECT_TRUE(outcome.applied()) << outcome.message;
    return outcome.index;
  }
  // Replaces the state by the result of writing and reading its snapshot.
  void reload() {
    auto loaded = readSnapshot(writeSnapshot(state()));
    ASSERT_TRUE(std::holds_alternative<ClusterState>(loaded)) << std::get<SnapshotError>(loaded).message;
    builder_ = StateBuilder(std::get<ClusterState>(std::move(loaded)));
    events_.clear();
  }
  // Returns the changes of the last command, such as "set a", "deleted b" and "expired c".
  std::vector<std::string> changes() const {
    std::vector<std::string> descriptions;
    for (const ValueChange& change : eventsOf<ValueChange>())
      descriptions.push_back(std::string(change.expired ? "expired" : toString(change.kind)) + " " +
                             change.key);
    return descriptions;
  }
};

}  // namespace clusterkit
