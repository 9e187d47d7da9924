// RocksDB's files, changed or gone.
#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <random>
#include <vector>

#include "contract/store/store_under_test.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::rocks {
namespace {

// A stopped store: a snapshot and entries 1 to 20 in tables, a later vote and entries 21 to 40 in the WAL.
class RocksFiles : public testing::Test {
 protected:
  using Path = std::filesystem::path;

  void SetUp() override {
    for (const std::uint64_t term : {1u, 2u}) {
      contract::StoreUnderTest store("rocksdb", original.path());
      ASSERT_EQ(store.open().status, CK_OK);
      for (int i = 0; i < 20; ++i) {
        log.push_back({log.size() + 1, term, std::string(200, static_cast<char>('a' + i))});
        ASSERT_EQ(store.submit(contract::BatchOf().hard(term, term, 0).entry(log.back())), CK_OK);
        ASSERT_TRUE(store.allDurable());
      }
      ASSERT_EQ(store.snapshot(10, 1, term == 1 ? state : ""), term == 1 ? CK_OK : CK_STALE);
    }
    for (const auto& file : std::filesystem::directory_iterator(original.path() / "store-rocksdb/database"))
      files.push_back(file.path().lexically_relative(original.path()));
  }

  // On a copy with one file changed.
  template <class Change>
  std::string verdictAfter(const Path& file, Change change) {
    const contract::TempFolder copy(contract::memoryFolder());
    std::filesystem::copy(original.path(), copy.path(), std::filesystem::copy_options::recursive);
    change(copy.path() / file);
    contract::StoreUnderTest store("rocksdb", copy.path());
    const auto opened = store.open();
    EXPECT_THAT(opened.status, testing::AnyOf(CK_OK, CK_CORRUPT)) << opened.error;
    if (opened.status != CK_OK) return "refused";
    EXPECT_EQ(opened.image.hard.voted_for, 2u);
    EXPECT_EQ(opened.image.high_water_index, 40u);
    EXPECT_EQ(opened.repairing(), opened.image.last_index != 40);
    for (const contract::Entry& entry : store.read(1, 41).entries) EXPECT_EQ(entry, log.at(entry.index - 1));
    EXPECT_TRUE(store.snapshotBytes() == state || (opened.repairing() && opened.image.snapshot.index == 0));
    return opened.repairing() ? "repairing" : "whole";
  }

  const contract::TempFolder original{contract::memoryFolder()};
  const std::string state = std::string(150'000, 's');
  std::vector<contract::Entry> log;
  std::vector<Path> files;
};

TEST_F(RocksFiles, AFlippedByteIsHarmlessRepairedOrRefused) {
  std::mt19937_64 random(4);
  std::map<std::string, int> verdicts;
  for (const Path& file : files) {
    std::string bytes = test::readFile(original.path() / file);
    const std::size_t used = bytes.find_last_not_of('\0') + 1;
    for (int round = 0; round < 8 && used != 0; ++round) {
      const std::size_t at = random() % used;
      SCOPED_TRACE(file.string() + " at " + std::to_string(at));
      bytes[at] ^= 0x10;
      ++verdicts[verdictAfter(file, [&](const Path& path) { std::ofstream(path) << bytes; })];
      bytes[at] ^= 0x10;
    }
  }
  EXPECT_GT(verdicts["repairing"], 4) << "RocksDB drops the rest of a damaged WAL in silence";
  EXPECT_GT(verdicts["refused"], 15);
}

TEST_F(RocksFiles, AMissingFileIsNeverAnEmptyOrShorterStore) {
  for (const Path& file : files) {
    SCOPED_TRACE(file.string());
    const std::string verdict = verdictAfter(file, [](const Path& path) { std::filesystem::remove(path); });
    if (file.extension() == ".log") {
      EXPECT_EQ(verdict, "repairing");
    }
  }
}

TEST_F(RocksFiles, ALostCurrentIsNamedWithItsRemedyAtEachStartAndCostsNoOtherFile) {
  const Path current = original.path() / "store-rocksdb/database/CURRENT", aside = original.path() / "aside";
  std::filesystem::rename(current, aside);
  for (int start = 0; start < 2; ++start) {
    contract::StoreUnderTest store("rocksdb", original.path());
    const auto opened = store.open();
    EXPECT_EQ(opened.status, CK_CORRUPT);
    EXPECT_THAT(
        opened.error,
        testing::HasSubstr(
            "database/CURRENT is missing, so this store is damaged. Move it aside and join as a new member"));
  }
  std::filesystem::rename(aside, current);
  EXPECT_EQ(verdictAfter({}, [](const Path&) {}), "whole");
}

}  // namespace
}  // namespace clusterkit::rocks
