#include "os/file_identity.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>

#include <filesystem>

#include "os/owned_descriptor.hpp"
#include "os/replace_file.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit {
namespace {

std::string identityAt(const std::filesystem::path& path) {
  return identityOfFile(OwnedDescriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC)).get());
}

TEST(FileIdentity, SurvivesARenameButNotACopyEvenIfThatReusesTheInode) {
  const test::TempDir directory;
  const auto file = directory.path() / "file", backup = directory.path() / "backup";
  replaceFile(backup, "text");
  const std::string original = identityAt(backup);
  if (original.empty()) GTEST_SKIP() << "the temporary directory's file system has no stable identities";
  std::filesystem::rename(backup, file);
  std::filesystem::permissions(file, std::filesystem::perms::owner_all);
  EXPECT_EQ(identityAt(file), original);

  std::filesystem::copy_file(file, backup);
  std::filesystem::remove(file);
  std::filesystem::copy_file(backup, file);
  EXPECT_NE(identityAt(backup), original);
  EXPECT_NE(identityAt(file), original);
}

TEST(FileIdentity, IsEmptyOnAFileSystemWithoutGenerations) {
  EXPECT_EQ(identityOfFile(OwnedDescriptor(::memfd_create("file", MFD_CLOEXEC)).get()), "");
}

}  // namespace
}  // namespace clusterkit
