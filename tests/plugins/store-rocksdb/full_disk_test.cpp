// A real disk that is full: a small file system in memory, which only this process sees.
#include <gmock/gmock.h>
#include <sched.h>
#include <sys/mount.h>

#include <filesystem>
#include <fstream>
#include <memory>

#include "contract/store/store_under_test.hpp"

namespace clusterkit::rocks {
namespace {

class SmallDisk : public testing::TestWithParam<std::string> {
 protected:
  void SetUp() override {
    mounted = ::unshare(CLONE_NEWNS) == 0 &&
              ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
              ::mount("tmpfs", directory.path().c_str(), "tmpfs", 0, "size=16m") == 0;
    if (!mounted) GTEST_SKIP() << "this process may not mount a file system";
    ASSERT_EQ(start().status, CK_OK);
  }
  void TearDown() override {
    store.reset();
    if (mounted) ::umount2(directory.path().c_str(), MNT_DETACH);
  }

  contract::StoreUnderTest::Opened start() {
    contract::StoreUnderTest::Options options{{"space_retry", "2ms"}};
    if (GetParam() == "rocksdb") options["memory"] = "1MiB";
    if (GetParam() == "lmdb") options["map_size"] = "1MiB";  // so it has to grow
    store.reset();
    store = std::make_unique<contract::StoreUnderTest>(GetParam(), directory.path(), options);
    return store->open();
  }
  ck_status append() {
    const ck_status status = store->submit(contract::BatchOf().entry(last + 1, 1, std::string(10'000, 'e')));
    if (status == CK_OK) ++last;
    return status;
  }
  // Each after the one before, until the store refuses.
  ck_status appendUntilRefused() {
    const auto waits = [&] { return store->submit(contract::BatchOf()) != CK_OK; };
    ck_status status = CK_OK;
    for (int i = 0; i < 2000 && (status = append()) == CK_OK; ++i) {
      const std::uint64_t seq = store->submitted();
      store->host().runUntil([&] { return store->durable() >= seq || waits(); });
    }
    return status;
  }
  void leaveRoom(std::uintmax_t bytes) const {
    std::ofstream(ballast) << std::string(std::filesystem::space(directory.path()).available - bytes, 'b');
  }

  const contract::TempFolder directory;
  const std::filesystem::path ballast = directory.path() / "ballast";
  bool mounted = false;
  std::unique_ptr<contract::StoreUnderTest> store;
  std::uint64_t last = 0;
};
INSTANTIATE_TEST_SUITE_P(, SmallDisk,
                         testing::ValuesIn(contract::withOptionalStores({}, {"rocksdb", "lmdb"})),
                         [](const auto& p) { return p.param; });

// With more or less room, so that it is the WAL, a flush or a compaction that finds the disk full.
TEST_P(SmallDisk, ServesReadsWhileFullAndGoesOnWhenThereIsRoom) {
  for (const std::uintmax_t room : {0u, 100'000u, 300'000u, 600'000u, 900'000u, 1'500'000u}) {
    SCOPED_TRACE(room);
    leaveRoom(room);
    ASSERT_EQ(appendUntilRefused(), CK_NO_SPACE) << store->host().fatal().value_or(ck_error{}).msg;
    EXPECT_EQ(store->read(1, last + 1).entries.size(), last);
    std::filesystem::remove(ballast);
    ASSERT_TRUE(store->host().runUntil([&] { return append() == CK_OK && store->allDurable(); }));
  }
  EXPECT_EQ(store->host().fatals(), 0u);
  const auto opened = start();
  EXPECT_FALSE(opened.repairing());
  EXPECT_EQ(opened.image.last_index, last);
}

TEST_P(SmallDisk, LosesNothingDurableWhenItStopsWhileFull) {
  ASSERT_EQ(append(), CK_OK);
  ASSERT_TRUE(store->allDurable());
  leaveRoom(0);
  ASSERT_EQ(appendUntilRefused(), CK_NO_SPACE);
  ASSERT_EQ(store->stop(), CK_OK);
  EXPECT_EQ(start().status, CK_NO_SPACE);
  std::filesystem::remove(ballast);
  const auto opened = start();
  ASSERT_EQ(opened.status, CK_OK) << opened.error;
  EXPECT_FALSE(opened.repairing());
  EXPECT_GE(opened.image.last_index, 1u);
}

TEST_P(SmallDisk, GoesOnWithItsLogAfterASnapshotThatIsTooLarge) {
  const std::string piece(1 << 20, 's');
  const auto snapshot = store->snapCreate(1, 1);
  ck_status status = CK_OK;
  for (std::uint64_t at = 0; status == CK_OK && at < 20 * piece.size(); at += piece.size())
    status = store->snapWrite(snapshot.value, at, piece);
  EXPECT_EQ(status, CK_NO_SPACE);
  EXPECT_TRUE(store->host().runUntil([&] { return append() == CK_OK && store->allDurable(); }));
}

}  // namespace
}  // namespace clusterkit::rocks
