// `clusterkit new secret FILE`: what it writes, and what it leaves alone.
#include "cli/local/new_secret.hpp"

#include <gmock/gmock.h>

#include "cli/common/commands.hpp"
#include "config/sections/cluster_secrets.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::cli {
namespace {

using testing::HasSubstr;
using testing::ThrowsMessage;

class NewSecret : public testing::Test {
 protected:
  static std::filesystem::perms modeOf(const std::filesystem::path& file) {
    return std::filesystem::status(file).permissions();
  }

  test::TempDir directory_;
  const std::filesystem::path file_ = directory_.path() / "secret";
};

TEST_F(NewSecret, IsRandomAndForItsOwnerOnly) {
  writeSecret(file_);
  EXPECT_EQ(modeOf(file_), std::filesystem::perms(0600));
  const auto first = readClusterSecrets(file_);
  ASSERT_EQ(first.size(), 1u);
  EXPECT_EQ(first.front().size(), 64u);
  writeSecret(directory_.path() / "another");
  EXPECT_NE(readClusterSecrets(directory_.path() / "another"), first);
}

TEST_F(NewSecret, TouchesNothingThatExists) {
  directory_.write("secret", "mine");
  std::filesystem::permissions(file_, std::filesystem::perms(0644));
  EXPECT_THAT([&] { writeSecret(file_); },
              ThrowsMessage<UsageError>(HasSubstr("exists already; --add puts")));
  EXPECT_THAT([&] { addSecret(file_); }, ThrowsMessage<UsageError>(HasSubstr("is open to every user")));
  std::filesystem::permissions(file_, std::filesystem::perms(0600));
  EXPECT_THAT([&] { addSecret(file_); }, ThrowsMessage<UsageError>(HasSubstr("has 4 characters")));
  EXPECT_EQ(test::readFile(file_), "mine");
  EXPECT_THROW(addSecret(directory_.path() / "missing"), UsageError);
}

TEST_F(NewSecret, IsAddedAboveTheOthers) {
  writeSecret(file_);
  const auto before = readClusterSecrets(file_);
  std::filesystem::permissions(file_, std::filesystem::perms(0640));
  addSecret(file_);
  EXPECT_EQ(modeOf(file_), std::filesystem::perms(0640));
  const auto both = readClusterSecrets(file_);
  ASSERT_EQ(both.size(), 2u);
  EXPECT_EQ(both.back(), before.front());
  addSecret(file_);
  addSecret(file_);
  EXPECT_THAT([&] { addSecret(file_); }, ThrowsMessage<UsageError>(HasSubstr("has 4 secrets already")));
}

}  // namespace
}  // namespace clusterkit::cli
