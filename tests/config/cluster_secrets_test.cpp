// The file of cluster.secret_file: what is read from it, and what is refused.
#include "config/sections/cluster_secrets.hpp"

#include <gmock/gmock.h>

#include "support/temp_dir.hpp"

namespace clusterkit::test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

const std::string kFirst = "first-0123456789abcdef0123456789", kSecond = "second-0123456789abcdef012345678";

std::string refusalOf(const std::string& text) {
  try {
    parseClusterSecrets(text);
    return "";
  } catch (const std::invalid_argument& error) {
    return error.what();
  }
}

TEST(ClusterSecrets, OneALineTheNewestFirst) {
  EXPECT_THAT(parseClusterSecrets(kFirst + "\n" + kSecond + "\n"), ElementsAre(kFirst, kSecond));
}

TEST(ClusterSecrets, ReadsWhatEditorsMakeOfAFile) {
  EXPECT_THAT(parseClusterSecrets("# since may\r\n  " + kFirst + " \t\r\n\r\n" + kSecond),
              ElementsAre(kFirst, kSecond));
  TempDir directory;
  directory.write("secret", "\xEF\xBB\xBF" + kFirst + "\r\n");
  std::filesystem::permissions(directory.path() / "secret", std::filesystem::perms(0600));
  EXPECT_THAT(readClusterSecrets(directory.path() / "secret"), ElementsAre(kFirst));
}

TEST(ClusterSecrets, RefusesWhatCouldBeGuessedAndDoesNotShowIt) {
  const std::string refusal = refusalOf(kFirst + "\nhunter2\n");
  EXPECT_THAT(refusal, HasSubstr("line 2 has 7 characters; allowed: secrets of at least 32"));
  EXPECT_THAT(refusal, Not(HasSubstr("hunter2")));
  EXPECT_THAT(refusalOf(std::string(40, 'x')), HasSubstr("line 1 repeats one character"));
  for (const std::string nothing : {"", "\n\n", "# only this\n"})
    EXPECT_THAT(refusalOf(nothing), HasSubstr("holds no secret; 'clusterkit new secret' writes"));
}

TEST(ClusterSecrets, AreAtMostFour) {
  const std::string four = kFirst + "\n" + kFirst + "1\n" + kFirst + "2\n" + kFirst + "3\n";
  EXPECT_EQ(refusalOf(four), "");
  EXPECT_THAT(refusalOf(kSecond + "\n" + four), HasSubstr("holds 5 secrets; allowed: at most 4"));
}

TEST(ClusterSecrets, MayBeReadByAGroupAndNotByEverybody) {
  TempDir directory;
  const auto file = directory.path() / "secret";
  directory.write("secret", kFirst);
  for (const int mode : {0400, 0600, 0440, 0640}) {
    std::filesystem::permissions(file, std::filesystem::perms(mode));
    EXPECT_THAT(readClusterSecrets(file), ElementsAre(kFirst)) << std::oct << mode;
  }
  for (const int mode : {0644, 0602}) {
    std::filesystem::permissions(file, std::filesystem::perms(mode));
    EXPECT_THAT([&] { readClusterSecrets(file); },
                testing::ThrowsMessage<std::invalid_argument>(HasSubstr("run: chmod o= " + file.string())));
  }
}

}  // namespace
}  // namespace clusterkit::test
