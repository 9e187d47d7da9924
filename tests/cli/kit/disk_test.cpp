// What the kit's disk sees of each way to write and to sync.
#include "cli/kit/store/disk.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <string>

#include "support/temp_dir.hpp"

namespace clusterkit::kit {
namespace {

class KitDisk : public testing::Test {
 protected:
  OwnedDescriptor opened(const char* name, int flags = 0) const {
    return OwnedDescriptor(::open((directory.path() / name).c_str(), O_RDWR | O_CREAT | flags, 0600));
  }
  static bool put(const OwnedDescriptor& file, const std::string& bytes, off_t offset) {
    return ::pwrite(file.get(), bytes.data(), bytes.size(), offset) == static_cast<ssize_t>(bytes.size());
  }
  std::string afterPowerCut(const char* name) {
    const test::TempDir copy;
    disk.cut().writeTo(copy.path());
    return test::readFile(copy.path() / name);
  }

  test::TempDir directory;
  Disk disk{directory.path(), {.keepsSynced = true}};
};

TEST_F(KitDisk, LosesWhatWasWrittenAfterTheLastSync) {
  const OwnedDescriptor file = opened("log");
  ASSERT_TRUE(put(file, "first", 0));
  EXPECT_EQ(afterPowerCut("log"), "");
  ASSERT_EQ(::fdatasync(file.get()), 0);
  ASSERT_TRUE(put(file, "FIRST and second", 0));
  EXPECT_EQ(afterPowerCut("log"), "first");
}

TEST_F(KitDisk, KeepsJustTheBytesOfASynchronousWrite) {
  const OwnedDescriptor plain = opened("db"), synchronous = opened("db", O_DSYNC);
  ASSERT_TRUE(put(plain, "meta page", 0));
  ASSERT_EQ(::fsync(plain.get()), 0);
  ASSERT_TRUE(put(plain, "PAGE", 5));
  ASSERT_TRUE(put(synchronous, "META", 0));
  EXPECT_EQ(afterPowerCut("db"), "META page");
}

TEST_F(KitDisk, KeepsSynchronousAppendsAndVectors) {
  const OwnedDescriptor appended = opened("log", O_SYNC | O_APPEND), plain = opened("log");
  std::string large(40'000, 'x');
  const iovec part{large.data(), large.size()};
  ASSERT_EQ(::write(appended.get(), "head", 4), 4);
  ASSERT_EQ(::writev(appended.get(), &part, 1), 40'000);
  ASSERT_EQ(::pwritev2(plain.get(), &part, 1, 40'004, RWF_DSYNC), 40'000);
  EXPECT_EQ(afterPowerCut("log"), "head" + large + large);
}

TEST_F(KitDisk, KeepsAMappingAtMsync) {
  const OwnedDescriptor file = opened("map");
  ASSERT_EQ(::ftruncate(file.get(), 6), 0);
  void* mapped = ::mmap(nullptr, 6, PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), 0);
  std::memcpy(mapped, "mapped", 6);
  ASSERT_EQ(::msync(mapped, 6, MS_ASYNC), 0);
  EXPECT_EQ(afterPowerCut("map"), "");
  ASSERT_EQ(::msync(mapped, 6, MS_SYNC), 0);
  EXPECT_EQ(afterPowerCut("map"), "mapped");
  ::munmap(mapped, 6);
}

TEST_F(KitDisk, FollowsARenameAndDoesNotTakeANewFileForARemovedOne) {
  std::ofstream(directory.path() / "new") << "by a stream";
  ASSERT_EQ(::syncfs(opened("new").get()), 0);
  std::filesystem::rename(directory.path() / "new", directory.path() / "current");
  EXPECT_EQ(afterPowerCut("current"), "by a stream");
  std::filesystem::remove(directory.path() / "current");
  ASSERT_TRUE(put(opened("current"), "never synced", 0));
  EXPECT_EQ(afterPowerCut("current"), "");
}

TEST_F(KitDisk, RefusesNewBlocksWhenItIsFull) {
  const OwnedDescriptor file = opened("log");
  ASSERT_TRUE(put(file, "old", 0));
  disk.set(Disk::Fault::Full);
  EXPECT_TRUE(put(file, "new", 0));
  EXPECT_FALSE(put(file, "new", 5000));
  EXPECT_EQ(errno, ENOSPC);
  EXPECT_EQ(::posix_fallocate(file.get(), 0, 5000), ENOSPC);
  const test::TempDir elsewhere;
  EXPECT_EQ(test::readFile(elsewhere.write("file", "fits")), "fits");
}

TEST_F(KitDisk, FailsOneSyncAndKeepsNothingOfIt) {
  const OwnedDescriptor file = opened("log");
  disk.set(Disk::Fault::NextSyncFails);
  ASSERT_TRUE(put(file, "bytes", 0));
  EXPECT_EQ(::fsync(file.get()), -1);
  EXPECT_EQ(errno, EIO);
  EXPECT_EQ(afterPowerCut("log"), "");
  EXPECT_EQ(::fsync(file.get()), 0);
}

}  // namespace
}  // namespace clusterkit::kit
