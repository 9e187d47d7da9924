#include "parts/local_reads.hpp"

#include <gtest/gtest.h>

#include "parts/values.hpp"

namespace clusterkit::raft::test::parts {
namespace {

struct LocalReadsTest : testing::Test {
  // Read 1 belongs to request 11, which is in flight. Read 2 waits for the next request.
  void SetUp() override {
    reads.forward(localRead(1));
    ASSERT_EQ(reads.nextRequest(t0, B), RequestId{11});
    reads.forward(localRead(2));
  }
  bool reply(std::uint64_t id, std::uint64_t index) {
    return reads.noteReply(t0, {RequestId{id}, true, at(index)}, cursor, ready);
  }

  LocalReads reads{testOptions(), RequestId{10}};
  ApplyCursor cursor{at(5)};
  Ready ready;
};

TEST_F(LocalReadsTest, ResponseConfirmsOnlyTheReadsBeforeItsRequest) {
  EXPECT_TRUE(reply(11, 5));
  EXPECT_EQ(reads.nextRequest(t0, B), RequestId{12});
  EXPECT_FALSE(reply(11, 5));
  EXPECT_EQ(takeResults(ready), (Results{{1, OutcomeCode::Ok}}));
}

TEST_F(LocalReadsTest, RepeatsARequestWhenItIsLateOrTheLeaderChanges) {
  EXPECT_FALSE(reads.nextRequest(t0 + 99ms, B));
  EXPECT_EQ(reads.nextRequest(t0 + 100ms, B), RequestId{11});
  EXPECT_EQ(reads.nextRequest(t0 + 100ms, C), RequestId{11});
}

TEST_F(LocalReadsTest, ConfirmedReadWaitsForTheStateMachineAcrossAnElection) {
  reply(11, 7);
  EXPECT_EQ(reads.takeForwarded().size(), 1u);
  reads.finishApplied(at(6), ready);
  EXPECT_TRUE(ready.outcomes.empty());
  reads.finishApplied(at(7), ready);
  EXPECT_EQ(takeResults(ready), (Results{{1, OutcomeCode::Ok}}));
}

TEST_F(LocalReadsTest, ReadsExpireAtEveryStage) {
  reads.confirm(localRead(3), at(7), cursor, ready);
  reads.expire(t0 + 1s, ready);
  EXPECT_EQ(takeResults(ready),
            (Results{{1, OutcomeCode::Timeout}, {2, OutcomeCode::Timeout}, {3, OutcomeCode::Timeout}}));
  EXPECT_EQ(reads.size(), 0u);
}

}  // namespace
}  // namespace clusterkit::raft::test::parts
