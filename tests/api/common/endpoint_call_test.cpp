// A node that lacks an acknowledged write does not refuse what depends on that write.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "api/support/api_fixture.hpp"

namespace clusterkit::http::test {
namespace {

class LaggingNode : public ApiTest {
 protected:
  LaggingNode() { cluster_.upgrade(); }

  void lackNode4() {
    NodeSpec spec = specOf(4);
    spec.version = versionWithLevel("0.4.0", kNewestLevel);
    cluster_.applyAtNextBarrier(AddNode{spec, {}});
  }
};

TEST_F(LaggingNode, DrainsANodeThatHasJustJoined) {
  lackNode4();
  EXPECT_EQ(post("/v1/nodes/node-4/drain").status, 200);
}

TEST_F(LaggingNode, RemembersNoFalseRefusalUnderAnIdempotencyKey) {
  lackNode4();
  EXPECT_EQ(post("/v1/nodes/node-4/drain", "", "Idempotency-Key: once\r\n").status, 200);
}

TEST_F(LaggingNode, ShowsTheLoadsOfANewGroup) {
  cluster_.applyAtNextBarrier(SetGroup{"mail", 2});
  EXPECT_EQ(get("/v1/groups/mail/load").status, 200);
}

TEST_F(LaggingNode, PassesABarrierOnlyForRefusalsThatDependOnTheState) {
  EXPECT_EQ(post("/v1/nodes/node-3/drain").status, 200);
  EXPECT_EQ(post("/v1/nodes/node-3/drain?no_such_parameter=1").status, 400);
  EXPECT_EQ(get("/v1/nodes/node-9").status, 404);
  EXPECT_EQ(cluster_.barriers(), 0);
  expectError(post("/v1/nodes/node-9/drain"), 404, "not_found", "not_applied");
  EXPECT_EQ(cluster_.barriers(), 1);
}

TEST_F(LaggingNode, ClaimsNothingWithoutAQuorum) {
  cluster_.fail(Failure{FailureKind::NoLeader, "no leader is known"});
  expectError(post("/v1/nodes/node-9/drain"), 503, "no_leader", "not_applied");
}

}  // namespace
}  // namespace clusterkit::http::test
