#include "parts/log_repair.hpp"

#include <gtest/gtest.h>

#include "parts/values.hpp"

namespace clusterkit::raft::test::parts {
namespace {

// The node had acknowledged up to index 4, and knew index 2 to be committed.
LogRepair repairAfterLoading(std::uint64_t lastIndex) {
  InitialState initial;
  initial.hard = {term(1), {}, at(2)};
  initial.highWater = at(4);
  return {initial, at(lastIndex)};
}

TEST(LogRepairTest, BeginsWhenACommittedEntryIsMissing) {
  EXPECT_TRUE(repairAfterLoading(1).isActive());
  EXPECT_FALSE(repairAfterLoading(2).isActive());
}

TEST(LogRepairTest, NeedsEveryLostEntryInTheSameTermAndEndsOnce) {
  LogRepair repair = repairAfterLoading(1);
  const Log log = logWith({1, 1, 1, 1});
  EXPECT_FALSE(repair.tryFinish(log, term(1), at(2), at(3)));
  EXPECT_TRUE(repair.tryFinish(log, term(1), at(2), at(4)));
  EXPECT_FALSE(repair.tryFinish(log, term(1), at(2), at(4)));
}

TEST(LogRepairTest, NeedsAllThatALaterLeaderHasCommittedInItsOwnTerm) {
  LogRepair repair = repairAfterLoading(1);
  const Log log = logWith({1, 1, 2});
  EXPECT_FALSE(repair.tryFinish(log, term(2), at(2), at(3)));
  EXPECT_FALSE(repair.tryFinish(log, term(2), at(3), at(2)));
  LogRepair behind = repair;
  behind.noteLeaderCommit(at(4));
  EXPECT_FALSE(behind.tryFinish(log, term(2), at(3), at(3)));
  EXPECT_TRUE(repair.tryFinish(log, term(2), at(3), at(3)));
}

}  // namespace
}  // namespace clusterkit::raft::test::parts
