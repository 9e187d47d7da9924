// Versions may word a refusal differently from feature level 6 on.
#include "cluster/apply/state_fixture.hpp"
#include "cluster/codec/collections.hpp"

namespace clusterkit {
namespace {

class RefusalHash : public StateFixture {
 protected:
  Outcome refuseWithKey(const std::string& key) {
    return run(SetClusterSettings(), Idempotency{key, LogIndex()});
  }

  static bool hashesWording(const ClusterState& original, const std::string& key) {
    ClusterState reworded = original;
    IdempotencyRecord record = *original.idempotency.find(key);
    record.outcome.message += ",";
    clusterkit::put(reworded.idempotency, original.facts->seed, key, record);
    return stateHash(reworded) != stateHash(original);
  }
};

TEST_F(RefusalHash, CoversTheWordingOnlyOfRecordsFromBelowLevel6) {
  NodeSpec founder = nodeSpec(1);
  founder.version = versionWithLevel("0.7.0", 6);
  ASSERT_TRUE(run(CreateCluster{clusterFacts(), founder, 5}).applied());
  const Outcome before = refuseWithKey("before");
  ASSERT_EQ(before.code, OutcomeCode::InvalidArgument);
  ASSERT_TRUE(run(RaiseLevel{6}).applied());
  const Outcome after = refuseWithKey("after");
  EXPECT_EQ(refuseWithKey("before"), before);
  EXPECT_EQ(refuseWithKey("after"), after);

  for (const ClusterState& one : {state(), std::get<ClusterState>(readSnapshot(writeSnapshot(state())))}) {
    EXPECT_TRUE(hashesWording(one, "before"));
    EXPECT_FALSE(hashesWording(one, "after"));
  }
}

}  // namespace
}  // namespace clusterkit
