#include "parts/apply_cursor.hpp"

#include <gtest/gtest.h>

#include "parts/values.hpp"

namespace clusterkit::raft::test::parts {
namespace {

struct ApplyCursorTest : testing::Test {
  ApplyCursor cursor;
  Log log = logWith({1, 1, 1, 1});
  Ready ready;
};

TEST_F(ApplyCursorTest, HandsOutNoMoreWhileTheByteLimitIsReached) {
  const std::uint64_t two = log.bytes() / 2;
  for (int step = 0; step < 2; ++step) cursor.handOut(log, at(3), two, ready);
  EXPECT_EQ(cursor.handedOut(), at(2));
  EXPECT_FALSE(cursor.isIdle());
  EXPECT_TRUE(cursor.noteApplied(at(2)));
  cursor.handOut(log, at(3), two, ready);
  ASSERT_EQ(ready.committed.size(), 1u);
  EXPECT_EQ(ready.committed[0].index, at(3));
  EXPECT_THROW(cursor.noteApplied(at(4)), InvariantBroken);
}

TEST_F(ApplyCursorTest, NothingIsHandedOutOrAppliedDuringARestore) {
  cursor.restore(metaAt(2), ready);
  EXPECT_TRUE(ready.restore);
  cursor.handOut(log, at(4), log.bytes(), ready);
  EXPECT_TRUE(ready.committed.empty());
  EXPECT_FALSE(cursor.noteApplied(at(1)));
  EXPECT_FALSE(cursor.hasReached(at(0)));
  cursor.noteRestored(at(2));
  EXPECT_TRUE(cursor.hasReached(at(2)));
  EXPECT_TRUE(cursor.isIdle());
}

}  // namespace
}  // namespace clusterkit::raft::test::parts
