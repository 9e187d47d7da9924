// Tests `clusterkit stores` and `clusterkit adopt`.
#include <gmock/gmock.h>

#include "cli/command_fixture.hpp"

namespace clusterkit::cli {
namespace {

class StoresCommand : public test::CommandTest {
 protected:
  StoresCommand() {
    cluster_.upgrade();
    cluster_.apply(SetRebalancePolicy{});
  }
};

TEST_F(StoresCommand, DoesNotShowTheApplicationOfADeadNodeAsRunningAtATerminal) {
  run("rebalance settings", {"handoff=safe"});
  for (const MemberId member : {MemberId(1), MemberId(2)})
    ASSERT_TRUE(cluster_.apply(StartStore{member, StoredData::Complete}).applied());
  ASSERT_TRUE(cluster_.apply(SetNodeStatus{MemberId(2), 0, NodeStatus::Down, {}, {}, Epoch()}).applied());
  EXPECT_THAT(run("stores", {}), testing::HasSubstr("node-1  running\nnode-2  running\n"));
  terminal_.present = true;
  EXPECT_THAT(run("stores", {}), testing::HasSubstr("node-1  running\nnode-2  unknown: the node is down\n"));
}

TEST_F(StoresCommand, NamesTheStepThatMustPrecedeAnAdoption) {
  EXPECT_THAT(refusalOf<RequestRefused>("adopt", {}),
              testing::HasSubstr("run clusterkit rebalance settings handoff=safe"));
}

}  // namespace
}  // namespace clusterkit::cli
