#include "os/replace_file.hpp"

#include <gmock/gmock.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <iterator>

#include "support/temp_dir.hpp"

namespace clusterkit {
namespace {

class ReplaceFile : public testing::Test {
 protected:
  ~ReplaceFile() override { ::umask(umask_); }

  std::ptrdiff_t fileCount() const {
    return std::distance(std::filesystem::directory_iterator(directory_.path()), {});
  }
  struct stat fileStatus() const {
    struct stat found {};
    EXPECT_EQ(::stat(file_.c_str(), &found), 0);
    return found;
  }
  mode_t fileMode() const { return fileStatus().st_mode & 0777; }

  const mode_t umask_ = ::umask(022);
  test::TempDir directory_;
  const std::filesystem::path file_ = directory_.path() / "file";
};

TEST_F(ReplaceFile, CreatesAFileForItsOwnerAloneAndLeavesNoDraft) {
  replaceFile(file_, "content");
  EXPECT_EQ(test::readFile(file_), "content");
  EXPECT_EQ(fileMode(), 0600u);
  EXPECT_EQ(fileCount(), 1);
}

TEST_F(ReplaceFile, KeepsTheOldContentUntilTheCommit) {
  directory_.write("file", "old");
  FileReplacement replacement(file_, {.sync = false});
  replacement.write("one, ");
  replacement.write("two");
  EXPECT_EQ(test::readFile(file_), "old");
  replacement.commit();
  EXPECT_EQ(test::readFile(file_), "one, two");
}

TEST_F(ReplaceFile, RemovesTheDraftWithoutACommit) {
  directory_.write("file", "old");
  FileReplacement{file_}.write("new");
  EXPECT_EQ(test::readFile(file_), "old");
  EXPECT_EQ(fileCount(), 1);
}

TEST_F(ReplaceFile, AppliesTheUmaskExceptToAnExactMode) {
  replaceFile(file_, "", {.mode = 0666});
  EXPECT_EQ(fileMode(), 0644u);
  replaceFile(file_, "", {.exactMode = 0660});
  EXPECT_EQ(fileMode(), 0660u);
}

TEST_F(ReplaceFile, SetsTheOwnerOrFailsWithoutATrace) {
  const FileOwner other{::geteuid() + 1, ::getegid()};
  try {
    replaceFile(file_, "", {.owner = other});
    EXPECT_EQ(fileStatus().st_uid, other.user);
  } catch (const ReplaceError& error) {  // Only a privileged process may give a file away.
    EXPECT_EQ(error.step(), ReplaceError::Step::Create);
    EXPECT_EQ(fileCount(), 0);
  }
}

TEST_F(ReplaceFile, DoesNotWriteThroughALeftoverDraft) {
  directory_.write("other", "untouched");
  std::filesystem::create_symlink("other", directory_.path() / "file.new");
  replaceFile(file_, "content");
  EXPECT_EQ(test::readFile(file_), "content");
  EXPECT_EQ(test::readFile(directory_.path() / "other"), "untouched");
  EXPECT_EQ(fileCount(), 2);
}

TEST_F(ReplaceFile, KeepsTwoWritersApartWithUniqueDrafts) {
  FileReplacement first(file_, {.uniqueDraft = true}), second(file_, {.uniqueDraft = true});
  first.write("first");
  second.write("second");
  first.commit();
  EXPECT_EQ(test::readFile(file_), "first");
  second.commit();
  EXPECT_EQ(test::readFile(file_), "second");
  EXPECT_EQ(fileCount(), 1);
}

TEST_F(ReplaceFile, NamesTheDraftThatCannotBeCreated) {
  const std::string nowhere = (directory_.path() / "none" / "file").string();
  try {
    replaceFile(nowhere, "content");
    FAIL() << "no error";
  } catch (const ReplaceError& error) {
    EXPECT_EQ(error.step(), ReplaceError::Step::Create);
    EXPECT_EQ(error.code().value(), ENOENT);
    EXPECT_EQ(error.path().string(), nowhere + ".new");
    EXPECT_THAT(error.what(), testing::StartsWith(nowhere + ".new cannot be written: "));
  }
}

TEST_F(ReplaceFile, RemovesTheDraftWhenTheRenameFails) {
  std::filesystem::create_directory(file_);
  EXPECT_THROW(replaceFile(file_, "content"), std::filesystem::filesystem_error);
  EXPECT_EQ(fileCount(), 1);
}

}  // namespace
}  // namespace clusterkit
