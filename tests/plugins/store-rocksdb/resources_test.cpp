#include <gmock/gmock.h>

#include <filesystem>
#include <iterator>

#include "contract/store/store_under_test.hpp"
#include "support/eventually.hpp"

namespace clusterkit::rocks {
namespace {

namespace fs = std::filesystem;
using contract::BatchOf;
using contract::StoreUnderTest;
using contract::TempFolder;

long entriesIn(const char* directory) { return std::distance(fs::directory_iterator(directory), {}); }

std::uintmax_t bytesBelow(const fs::path& directory) {
  std::uintmax_t bytes = 0;
  for (const auto& file : fs::recursive_directory_iterator(directory))
    if (file.is_regular_file()) bytes += file.file_size();
  return bytes;
}

TEST(RocksResources, LeavesNoThreadAndNoDescriptorAfterItsStop) {
  const TempFolder directory(contract::memoryFolder());
  const long threads = entriesIn("/proc/self/task"), descriptors = entriesIn("/proc/self/fd");
  StoreUnderTest store("rocksdb", directory.path(), {{"memory", "256KiB"}});
  ASSERT_EQ(store.open().status, CK_OK);
  for (std::uint64_t i = 1; i <= 50; ++i) {
    ASSERT_EQ(store.submit(BatchOf().entry(i, 1, std::string(20'000, 'x'))), CK_OK);
    ASSERT_TRUE(store.allDurable());
  }
  EXPECT_LE(entriesIn("/proc/self/task"), threads + 4);
  ASSERT_EQ(store.stop(), CK_OK);
  EXPECT_TRUE(test::eventually([&] { return entriesIn("/proc/self/task") <= threads; }));
  EXPECT_EQ(entriesIn("/proc/self/fd"), descriptors);
}

TEST(RocksResources, GivesBackTheRoomOfCompactedEntriesAndOldSnapshots) {
  const TempFolder directory(contract::memoryFolder());
  StoreUnderTest store("rocksdb", directory.path(), {{"memory", "1MiB"}});
  ASSERT_EQ(store.open().status, CK_OK);
  const std::string entry(4000, 'e'), state(600'000, 's');
  std::uint64_t index = 0;
  for (int round = 0; round < 50; ++round) {  // 50 MB
    BatchOf batch;
    for (int i = 0; i < 100; ++i) batch.entry(++index, 1, entry);
    ASSERT_EQ(store.submit(batch), CK_OK);
    const auto snapshot = store.snapCreate(index, 1);
    ASSERT_EQ(store.snapWrite(snapshot.value, 0, state), CK_OK);
    ASSERT_EQ(store.snapCommit(snapshot.value), CK_OK);
    ASSERT_EQ(store.submit(BatchOf().compactTo(index - 10)), CK_OK);
  }
  ASSERT_EQ(store.stop(), CK_OK);
  EXPECT_LT(bytesBelow(directory.path()), 20'000'000u);
  EXPECT_FALSE(fs::exists(directory.path() / "store-rocksdb/database/LOG"));
}

}  // namespace
}  // namespace clusterkit::rocks
