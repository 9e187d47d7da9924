// No bytes of a value pass for a frame of the log, wherever they are left: with salts and without.
#include <gmock/gmock.h>

#include <fstream>
#include <set>

#include "contract/store/store_under_test.hpp"
#include "journal.hpp"
#include "look_alikes.hpp"
#include "old_formats.hpp"
#include "volatile_disk.hpp"

namespace clusterkit::sqlite {
namespace {

namespace fs = std::filesystem;
using contract::BatchOf;

// A journal with small segments, in term 7, and its last entry.
class SmallJournal : public testing::Test {
 protected:
  static constexpr std::size_t large = 20'000;  // one to a segment

  void begin(int formatToRead) {
    format = formatToRead;
    fs::create_directory(data);
    open(data);
    commit(BatchOf().hard(7, 3, 0));
    append("first");
  }
  Journal& open(const fs::path& where) {
    journal.reset();
    journal = std::make_unique<Journal>(JournalOptions{where / "store", "full", 50, 32 * 1024});
    opened = journal->open();
    return *journal;
  }
  void commit(const BatchOf& batch) {
    journal->begin();
    journal->apply(Batch(batch.raw(), 1));
    journal->commit();
    journal->acknowledge();
  }
  void append(const std::string& value) {
    commit(BatchOf().entry(++last, 7, value));
    lastValue = value;
  }
  // Gives all segments but the present one to what follows.
  void compact() {
    commit(BatchOf().compactTo(last - 1));
    journal->checkpoint();
  }
  std::string lookAlikes() { return lookAlikesFor(store, large, random); }
  // An older format is checked in a copy, so that the next write continues the same segment.
  void expectWholeIn(const fs::path& where) {
    if (format != Journal::newestFormat) {
      journal.reset();
      const fs::path copy = folder.path() / "rewritten";
      fs::remove_all(copy);
      fs::copy(where, copy, fs::copy_options::recursive);
      rewriteInFormat(copy / "store", format);
      ASSERT_NO_FATAL_FAILURE(expectOpensWhole(copy));
    }
    expectOpensWhole(where);
  }
  void expectOpensWhole(const fs::path& where) {
    open(where);
    ASSERT_EQ(opened.verdict.missing, "");
    EXPECT_EQ(opened.verdict.hard.term, 7u);
    ASSERT_GE(opened.shape.last(), last);
    EXPECT_EQ(view(journal->read(last, last + 1, 1)->entries.at(0).data), lastValue);
  }
  // What a power loss leaves of a transaction with this value, between its write and its sync.
  void tear(const std::string& value, std::uint64_t seed) {
    fs::remove_all(image);
    VolatileDisk disk(data);
    open(data);
    disk.losePowerAt(2, image, seed);
    journal->begin();
    journal->apply(Batch(BatchOf().entry(last + 1, 7, value).meta("name", "value").raw(), 1));
    disk.failAt(2);
    EXPECT_THROW(journal->commit(), Error);
    journal->abandon();
    journal.reset();
  }
  void overwrite(std::uint64_t offset, const std::string& bytes) const {
    std::fstream file(store / "log" / "segment-1", std::ios::in | std::ios::out | std::ios::binary);
    file.seekp(static_cast<std::streamoff>(offset));
    file << bytes;
  }
  // Copies the folder as it is now; each call of the result brings that back.
  auto keep() {
    journal.reset();
    fs::copy(data, folder.path() / "kept", fs::copy_options::recursive);
    return [this] {
      journal.reset();
      fs::remove_all(data);
      fs::copy(folder.path() / "kept", data, fs::copy_options::recursive);
    };
  }

  contract::TempFolder folder{contract::memoryFolder()};
  const fs::path data = folder.path() / "data", store = data / "store", image = folder.path() / "image";
  std::mt19937_64 random{44};
  std::unique_ptr<Journal> journal;
  Journal::Opened opened;
  int format = 0;
  std::uint64_t last = 0;
  std::string lastValue;
};

class LookAlikes : public SmallJournal, public testing::WithParamInterface<int> {
 protected:
  void SetUp() override { begin(GetParam()); }
};
INSTANTIATE_TEST_SUITE_P(, LookAlikes, testing::Values(4, Journal::newestFormat),
                         [](const auto& p) { return "InFormat" + std::to_string(p.param); });

TEST_P(LookAlikes, HideNothingWhenTheirSegmentIsUsedAgain) {
  for (int i = 0; i < 4; ++i) append(lookAlikes());
  int bare = 0;
  for (int round = 0; round < 60; ++round) {
    compact();
    append(std::string(2000, 'p'));
    ASSERT_NO_FATAL_FAILURE(expectWholeIn(data)) << round;
    bare += hasBareLookAlikes(store) ? 1 : 0;
  }
  EXPECT_GT(bare, 10);
}

TEST_P(LookAlikes, HideNothingWhenTheirTransactionIsTorn) {
  const std::string value = lookAlikes();
  const auto restore = keep();
  int bare = 0;
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    restore();
    tear(value, seed);
    bare += hasBareLookAlikes(image / "store") ? 1 : 0;
    ASSERT_NO_FATAL_FAILURE(expectWholeIn(image)) << seed;
    EXPECT_EQ(opened.shape.last(), last);
  }
  EXPECT_GT(bare, 3);
}

// The header may be the old one, the new one, or none at all.
TEST_P(LookAlikes, HideNothingWhenTheFirstWriteOfASegmentIsTorn) {
  for (int i = 0; i < 3; ++i) append(lookAlikes());
  compact();
  const std::string value = lookAlikes();
  const auto restore = keep();
  int bare = 0;
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    restore();
    tear(value, seed);
    bare += hasBareLookAlikes(image / "store") ? 1 : 0;
    ASSERT_NO_FATAL_FAILURE(expectWholeIn(image)) << seed;
    commit(BatchOf().entry(last + 1, 7, std::string(large, 'p')));
    ASSERT_NO_FATAL_FAILURE(expectWholeIn(image)) << seed;
    EXPECT_EQ(opened.shape.last(), last + 1);
  }
  EXPECT_GT(bare, 3);
}

TEST_P(LookAlikes, HideNothingWhenAShorterTransactionTookThePlaceOfTheirs) {
  journal.reset();
  VolatileDisk disk(data);
  open(data);
  disk.fillAt(1,
              [](VolatileDisk::Change, const std::string& path) { return path.ends_with("store.db-wal"); });
  EXPECT_THROW(commit(BatchOf().entry(last + 1, 7, lookAlikes()).meta("name", "value")), Error);
  journal->rollback();
  disk.freeRoom();
  for (int round = 0; round < 64; ++round) {  // the log's end passes every place in a page
    append("short");
    ASSERT_TRUE(hasBareLookAlikes(store));
    ASSERT_NO_FATAL_FAILURE(expectWholeIn(data)) << round;
  }
  journal.reset();
}

TEST_P(LookAlikes, HideNothingWhenTheirEntryWasTruncated) {
  append(lookAlikes());
  commit(BatchOf().truncateFrom(last--));
  append("instead");
  expectWholeIn(data);
  EXPECT_EQ(opened.shape.last(), last);
}

// The leader could never repair a node that believed in their term or their entries.
TEST_P(LookAlikes, AreNotBelievedWhenTheirFrameIsDamaged) {
  const std::uint64_t at = endOf(framesOf(segmentsIn(store).at(0)).back());
  append(lookAlikes());
  append("behind");
  journal.reset();
  rewriteInFormat(store, format);
  const auto restore = keep();
  std::vector<std::pair<std::uint64_t, std::string>> damages{{at, std::string(512, '\0')},
                                                             {at + 9000, "rot"}};
  for (std::uint64_t field = 0; field < sizeof(Frame); field += 4) damages.emplace_back(at + field, "rot");
  for (const auto& [offset, bytes] : damages)
    for (const bool withMark : {true, false}) {
      SCOPED_TRACE("byte " + std::to_string(offset - at) + (withMark ? "" : ", without the mark"));
      restore();
      overwrite(offset, bytes);
      if (!withMark) fs::remove(store / "high-water");
      ASSERT_TRUE(hasBareLookAlikes(store));
      open(data);
      EXPECT_TRUE(opened.verdict.repairing());
      EXPECT_EQ(opened.verdict.hard.term, 7u);
      EXPECT_EQ(opened.shape.last(), 1u);
      const bool sizeIsLost = bytes.size() > 3 || offset == at + offsetof(Frame, size);
      const bool endIsKnown = withMark || !sizeIsLost || GetParam() == Journal::newestFormat;
      EXPECT_EQ(opened.verdict.highWater, endIsKnown ? last : 2);
    }
}

TEST_P(LookAlikes, DoNotTakeThePlaceOfADamagedHeader) {
  append(lookAlikes());
  journal.reset();
  rewriteInFormat(store, format);
  overwrite(0, std::string(4096, '\0'));
  ASSERT_TRUE(hasBareLookAlikes(store));
  open(data);
  EXPECT_TRUE(opened.verdict.repairing());
  EXPECT_EQ(opened.verdict.hard.term, 7u);
  EXPECT_EQ(opened.verdict.highWater, last);
  EXPECT_TRUE(fs::exists(store / "log" / "segment-1.damaged")) << "what was dropped is kept for people";
}

TEST_F(SmallJournal, DrawsASaltForEachUseOfAFile) {
  begin(Journal::newestFormat);
  std::set<std::uint64_t> numbers, salts;
  for (int round = 0; round < 12; ++round) {
    append(std::string(large, 'p'));
    compact();
    expectWholeIn(data);
    for (const std::string& bytes : segmentsIn(store))
      if (const auto header = parseFrame(bytes, 0)) {
        numbers.insert(useOf(*header).number);
        salts.insert(useOf(*header).salt);
      }
  }
  EXPECT_GT(numbers.size(), 2 * segmentsIn(store).size()) << "files are used again";
  EXPECT_EQ(salts.size(), numbers.size());
  EXPECT_FALSE(salts.contains(0));
}

TEST_F(SmallJournal, KeepsWhatItWritesToAFileWhoseMakerWasKilled) {
  begin(Journal::newestFormat);
  journal.reset();
  VolatileDisk disk(data);
  File made(store / "log" / "segment-2", File::Mode::createOrTruncate);
  made.write(0, std::string(32 * 1024, '\0'));
  open(data);
  append(std::string(large, 'p'));
  append(std::string(13'000, 'q'));  // less than half of that file: the maker of a spare one syncs the folder
  const std::uint64_t seeds = 10;
  for (std::uint64_t seed = 0; seed < seeds; ++seed)
    disk.losePowerNow(folder.path() / std::to_string(seed), seed);
  for (std::uint64_t seed = 0; seed < seeds; ++seed) expectWholeIn(folder.path() / std::to_string(seed));
  journal.reset();
}

}  // namespace
}  // namespace clusterkit::sqlite
