// Tests the replicated record of the addresses from which a member's machine connects.
#include <gmock/gmock.h>

#include "cluster/apply/state_fixture.hpp"

namespace clusterkit {
namespace {

class SourceRecords : public StateFixture {
 protected:
  static NodeSpec specOf(int number, std::uint64_t boot = 1) {
    NodeSpec spec = nodeSpec(number, boot);
    spec.version = versionWithLevel("0.9.0", kSourceAddressLevel);
    return spec;
  }
  void SetUp() override {
    ASSERT_TRUE(run(CreateCluster{.facts = clusterFacts(),
                                  .firstNode = specOf(1),
                                  .level = kSourceAddressLevel,
                                  .accessProtected = true})
                    .applied());
    ASSERT_TRUE(run(AddNode{specOf(2), {}}).applied());
    ASSERT_TRUE(record({"fd00::92", "10.0.0.92"}).applied());
  }
  Outcome record(std::vector<std::string> addresses, std::uint64_t boot = 1) {
    return run(SetSourceAddresses{MemberId(2), boot, std::move(addresses)});
  }
  std::vector<std::string> recorded() const {
    const SourceAddresses* found = state().sourceAddresses.find(BigEndianKey(MemberId(2)));
    return found != nullptr ? found->addresses : std::vector<std::string>();
  }
};

TEST_F(SourceRecords, ChangeNeitherNodesNorTopologyAndEmitNoEvent) {
  const ClusterState before = state();
  ASSERT_TRUE(record({"fd00::93"}).applied());
  EXPECT_THAT(recorded(), testing::ElementsAre("fd00::93"));
  EXPECT_THAT(eventTypes(), testing::IsEmpty());
  EXPECT_EQ(state().nodes.hash(), before.nodes.hash());
  EXPECT_EQ(state().topologyIndex, before.topologyIndex);
  ASSERT_TRUE(record({}).applied());
  EXPECT_TRUE(state().sourceAddresses.empty());
}

TEST_F(SourceRecords, OutlastAFailureARestartAndASnapshot) {
  ASSERT_TRUE(run(status(2, NodeStatus::Down)).applied());
  ASSERT_TRUE(run(RejoinNode{specOf(2, 2), {}}).applied());
  EXPECT_EQ(record({}, 1).code, OutcomeCode::StaleNode);
  EXPECT_THAT(recorded(), testing::ElementsAre("fd00::92", "10.0.0.92"));
  const auto read = readSnapshot(writeSnapshot(state()));
  ASSERT_TRUE(std::holds_alternative<ClusterState>(read));
  EXPECT_EQ(std::get<ClusterState>(read).sourceAddresses.hash(), state().sourceAddresses.hash());
}

TEST_F(SourceRecords, AreRefusedUnlessTheyAreFewAndNumeric) {
  for (const char* text : {"", "db-2.example", "fe80::1%eth0"})
    EXPECT_EQ(record({text}).code, OutcomeCode::InvalidArgument) << text;
  EXPECT_EQ(record(std::vector<std::string>(kMaxSourceAddresses + 1, "10.0.0.9")).code,
            OutcomeCode::InvalidArgument);
  EXPECT_THAT(recorded(), testing::SizeIs(2));
}

TEST_F(SourceRecords, AreDeletedWithTheirMember) {
  ASSERT_TRUE(run(RemoveNode{MemberId(2)}).applied());
  EXPECT_TRUE(state().sourceAddresses.empty());
  EXPECT_EQ(record({"fd00::92"}).code, OutcomeCode::NotFound);
}

TEST_F(SourceRecords, DoNotPassToANewDataDirectory) {
  ASSERT_TRUE(run(status(2, NodeStatus::Down)).applied());
  NodeSpec successor = specOf(2);
  successor.member = MemberId(22);
  ASSERT_TRUE(run(AddNode{successor, {}}).applied());
  EXPECT_TRUE(state().sourceAddresses.empty());
}

TEST_F(SourceRecords, AreDeletedWhenTheProtectionEnds) {
  ASSERT_TRUE(run(SetAccess{false}).applied());
  EXPECT_TRUE(state().sourceAddresses.empty());
}

using SourceRecordsAtLevel7 = StateFixture;

TEST_F(SourceRecordsAtLevel7, AreRefused) {
  NodeSpec spec = nodeSpec(1);
  spec.version = versionWithLevel("0.8.0", 7);
  ASSERT_TRUE(run(CreateCluster{clusterFacts(), spec, 7}).applied());
  EXPECT_EQ(run(SetSourceAddresses{spec.member, spec.boot, {"fd00::91"}}).code, OutcomeCode::UpgradeNeeded);
}

}  // namespace
}  // namespace clusterkit
