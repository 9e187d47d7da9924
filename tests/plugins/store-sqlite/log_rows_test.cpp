// The log of format 3 has several entries in each row. Every restart here reads that format.
#include "reopened_store.hpp"

namespace clusterkit::sqlite {
namespace {

using contract::BatchOf;

class LogRows : public Reopen {
 protected:
  void restart(std::uint64_t entriesPerRow = 4) {
    stopInFormat(3, {entriesPerRow});
    const auto opened = start();
    ASSERT_EQ(opened.status, CK_OK) << opened.error;
    ASSERT_FALSE(opened.repairing());
    first = opened.image.first_index;
    last = opened.image.last_index;
  }
  void submitDurably(const BatchOf& batch) {
    ASSERT_EQ(store->submit(batch), CK_OK);
    ASSERT_TRUE(store->allDurable());
  }
  // What the log says from `from` to its end: "term:bytes term:bytes ".
  std::string text(std::uint64_t from) {
    std::string out;
    for (const auto& e : store->read(from, last + 1).entries)
      out += std::to_string(e.term) + ":" + e.bytes + " ";
    return out;
  }

  static std::string bytesOf(std::uint64_t index) {
    return std::string(1000, static_cast<char>('a' + index % 26));
  }

  std::uint64_t first = 0, last = 0;  // of the log at the last restart
};

TEST_F(LogRows, ABatchThatIsCutInTheMiddleKeepsItsBeginning) {
  ASSERT_EQ(start().status, CK_OK);
  submitDurably(BatchOf().entry(1, 1, "a").entry(2, 1, "b").entry(3, 1, "c").entry(4, 1, "d"));
  submitDurably(BatchOf().entry(5, 1, "e"));
  submitDurably(BatchOf().truncateFrom(3).entry(3, 2, "C"));
  restart();
  EXPECT_EQ(last, 3u);
  EXPECT_EQ(text(1), "1:a 1:b 2:C ");
}

TEST_F(LogRows, ALogMayBeginInTheMiddleOfABatch) {
  ASSERT_EQ(start().status, CK_OK);
  submitDurably(BatchOf().entry(1, 1, "a").entry(2, 1, "b").entry(3, 1, "c").entry(4, 1, "d"));
  ASSERT_EQ(store->snapshot(2, 1, "state at 2"), CK_OK);
  submitDurably(BatchOf().compactTo(2));
  restart();
  EXPECT_EQ(first, 3u);
  EXPECT_EQ(text(3), "1:c 1:d ");
  submitDurably(BatchOf().truncateFrom(4).entry(4, 2, "D"));
  restart();
  EXPECT_EQ(text(3), "1:c 2:D ");
  submitDurably(BatchOf().truncateFrom(3).entry(3, 3, "C"));
  restart();
  EXPECT_EQ(first, 3u);
  EXPECT_EQ(text(3), "3:C ");
}

TEST_F(LogRows, ALargeBatchIsSeveralRowsAndReadFromAnyEntry) {
  ASSERT_EQ(start().status, CK_OK);
  BatchOf batch;
  for (std::uint64_t i = 1; i <= 300; ++i) batch.entry(i, 1, bytesOf(i));
  submitDurably(batch);
  restart(65);
  ASSERT_EQ(last, 300u);
  for (const std::uint64_t from : {1u, 65u, 66u, 67u, 200u, 300u}) {
    const auto entries = store->read(from, 301).entries;
    ASSERT_EQ(entries.size(), 301 - from);
    EXPECT_EQ(entries.front().index, from);
    EXPECT_EQ(entries.back().bytes, bytesOf(300));
  }
  EXPECT_EQ(store->read(60, 80).entries.size(), 20u);
}

TEST_F(LogRows, ADamagedRowTakesItsWholeBatchAndWhatFollows) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 10, 1);
  appendDurably(11, 20, 1);
  appendDurably(21, 30, 1);
  stopInFormat(3, {.entriesPerRow = 10});
  alter("UPDATE log SET records=CAST(replace(records,'entry 15','entry 16') AS BLOB) WHERE last=20");
  expectRepairing(10, 30);
}

// Or the node would vote while its leader still counts on what is lost.
TEST_F(LogRows, ADamagedRowAtTheEndCountsWithAllItHeldWhenNoMarkTells) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 10, 1);
  appendDurably(11, 20, 1);
  stopInFormat(3, {.entriesPerRow = 10});
  alter("UPDATE log SET crc=crc+1 WHERE last=20");
  std::filesystem::remove(storeFolder() / "high-water");
  expectRepairing(10, 20);
}

TEST_F(LogRows, ALogThatIsEmptyIsCutWithoutHarm) {
  ASSERT_EQ(start().status, CK_OK);
  submitDurably(BatchOf().entry(100, 1, "a"));
  submitDurably(BatchOf().truncateFrom(100));
  submitDurably(BatchOf().truncateFrom(50));
  submitDurably(BatchOf().entry(7, 2, "b"));
  restart();
  EXPECT_EQ(text(7), "2:b ");
}

}  // namespace
}  // namespace clusterkit::sqlite
