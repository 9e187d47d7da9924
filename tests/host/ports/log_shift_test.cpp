// Tests the conversion between the numbers of the host and those of a plugin whose log is shifted.
#include "host/ports/log_shift.hpp"

#include <gtest/gtest.h>

namespace clusterkit {
namespace {

const LogShift kSomeShift{500, 1'000'003, MemberId(7)};

TEST(LogShifts, AreRecordedInASnapshotBesideAnyConfigOfThePlugin) {
  for (const std::string& config : {std::string(), std::string("a\n\0b", 4), kSomeShift.toHost({}).config}) {
    const SnapshotMeta stored = kSomeShift.toHost({LogIndex(9), 2, config});
    EXPECT_EQ(stored.index, LogIndex(509));
    EXPECT_EQ(stored.term, 1'000'005u);
    const LogShift found = LogShift::of(stored);
    EXPECT_EQ(found.founder, MemberId(7));
    const SnapshotMeta own = found.toPlugin(stored);
    EXPECT_EQ(own.index, LogIndex(9));
    EXPECT_EQ(own.term, 2u);
    EXPECT_EQ(own.config, config);
  }
}

TEST(LogShifts, AreNotFoundInATruncatedRecord) {
  const std::string whole = kSomeShift.toHost({}).config;
  for (std::size_t size = 0; size < whole.size(); ++size)
    EXPECT_FALSE(LogShift::of({LogIndex(500), 1, whole.substr(0, size)})) << size;
}

TEST(LogShifts, ShowAStoreWithOnlyTheBaseSnapshotAsEmpty) {
  StoreImage image;
  image.snapshot = kSomeShift.toHost({});
  image.term = image.lastTerm = kSomeShift.term;
  image.highWater = image.snapshot.index;
  ASSERT_TRUE(kSomeShift.isBase(image.snapshot));
  const StoreImage own = kSomeShift.toPlugin(image);
  EXPECT_TRUE(own.empty());
  EXPECT_FALSE(own.highWater);
  EXPECT_EQ(own.snapshot.config, "");
}

TEST(LogShifts, KeepNoneAndTheOpenEndOfARange) {
  EXPECT_EQ(kSomeShift.indexOrNone(0), 0u);
  EXPECT_EQ(kSomeShift.indexOrNone(1), 501u);
  EXPECT_EQ(kSomeShift.indexOrNone(UINT64_MAX - 1), UINT64_MAX);
}

}  // namespace
}  // namespace clusterkit
