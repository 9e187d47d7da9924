// The limits of tidy_test.cpp for the Go client, whose layout gofmt has fixed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <string>

namespace clusterkit::tidy {
namespace {

constexpr int kGoFileLimit = 500, kGoFunctionLimit = 70, kGoDirectoryLimit = 40;
constexpr const char* kGoModule = CLUSTERKIT_SOURCE_DIR "/clients/go";

void expectShortGoFile(const std::filesystem::path& file) {
  std::ifstream in(file);
  int number = 0, functionStart = 0;
  for (std::string line; std::getline(in, line);) {
    ++number;
    if (line.starts_with("func ")) functionStart = line.ends_with('}') ? 0 : number;
    if (line != "}" || functionStart == 0) continue;
    EXPECT_LE(number - functionStart + 1, kGoFunctionLimit) << file.string() << ":" << functionStart;
    functionStart = 0;
  }
  EXPECT_LE(number, kGoFileLimit) << file << " is too long: split it";
}

TEST(Tidy, GoFilesFunctionsAndDirectoriesStayShort) {
  std::map<std::filesystem::path, int> sources;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(kGoModule)) {
    if (entry.path().extension() != ".go") continue;
    expectShortGoFile(entry.path());
    ++sources[entry.path().parent_path()];
  }
  EXPECT_FALSE(sources.empty());
  for (const auto& [directory, count] : sources)
    EXPECT_LE(count, kGoDirectoryLimit) << directory << " has too many sources: split it";
}

TEST(Tidy, GoNeedsOnlyItsStandardLibrary) {
  std::ifstream in(std::filesystem::path(kGoModule) / "go.mod");
  std::string text;
  ASSERT_TRUE(std::getline(in, text, '\0'));
  EXPECT_THAT(text, testing::Not(testing::HasSubstr("require")));
}

}  // namespace
}  // namespace clusterkit::tidy
