// The repository checks itself: who includes whom, what a pure folder may use, how long files and functions
// are.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <regex>
#include <set>

#include "tidy/layers.hpp"
#include "tidy/source_tree.hpp"

namespace clusterkit::tidy {
namespace {

namespace fs = std::filesystem;

constexpr int kFileLimit = 500;
constexpr int kFunctionLimit = 70;
constexpr int kFolderLimit = 40;

// What plugins may include of core beside the public headers, which everybody may.
const std::set<std::string> kForPlugins = {"core/net", "core/os"};
const std::string kForWebhook = "core/http/client";  // and what that may include

// A third-party header appears in its one place. `home` is a prefix of the path.
struct Home {
  std::regex header;
  std::vector<std::string> homes;
};
const std::vector<Home>& homes() {
  static const std::vector<Home> all = {
      {std::regex(R"(^zmq)"), {"plugins/transport-zmq"}},
      {std::regex(R"(^sqlite3)"), {"plugins/store-sqlite"}},
      {std::regex(R"(^rocksdb/)"), {"plugins/store-rocksdb"}},
      {std::regex(R"(^(grpc(pp)?|absl)/)"), {"plugins/consensus-etcd/etcd/rpc.cpp"}},
      {std::regex(R"(^(lua|lauxlib))"), {"plugins/hooks-script"}},
      {std::regex(R"(^Poco/(JSON|Dynamic)/)"), {"core/base/", "plugins/hooks-script"}},
      {std::regex(R"(^Poco/Net/)"), {"core/net/", "core/http/server/", "plugins/hooks-webhook"}},
      {std::regex(R"(^Poco/Crypto/)"), {"core/base/", "cli/local/"}},
      {std::regex(R"(^openssl/)"), {"core/base/", "cli/local/", "core/tls/"}},
      {std::regex(R"(^nghttp2/)"), {"core/services/checks/"}},
      {std::regex(R"(^ldns/)"), {"core/dns/"}},
      {std::regex(R"(^netlink/)"), {"core/config/addresses/"}},
      {std::regex(R"(^re2/)"), {"core/pattern/"}},
      {std::regex(R"(^boost/beast)"), {"core/http/"}},
      {std::regex(R"(^boost/dll)"), {"core/host/loader/"}},
      {std::regex(R"(^Poco/Util/)"), {"core/daemon/"}},
      {std::regex(R"(^prometheus/)"), {"core/api/admin/"}},
  };
  return all;
}

bool isPure(const SourceFile& file) {
  if (file.path == "core/cluster/codec/event_lines.hpp" || file.path == "core/cluster/codec/event_lines.cpp")
    return false;  // a cache that all threads share
  const auto layer = layers().find(file.folder());
  return layer != layers().end() ? layer->second.pure
                                 : file.folder().starts_with("plugins/consensus-raft/core");
}

const std::vector<SourceFile>& product() {
  static const std::vector<SourceFile> all = sourcesBelow({"core", "cli", "clients/cpp", "plugins"});
  return all;
}

const std::vector<SourceFile>& everySource() {
  static const std::vector<SourceFile> all =
      sourcesBelow({"core", "cli", "clients/cpp", "plugins", "tests", "examples", "bench"});
  return all;
}

std::string at(const SourceFile& file, int line) {
  return file.path.generic_string() + ":" + std::to_string(line);
}

// "cluster/model/state.hpp" -> "core/cluster/model"; empty for headers that are not core's, and for its public ones.
std::string folderOf(const std::string& header) {
  const fs::path path = pathOf(header);
  return fs::is_regular_file(CLUSTERKIT_SOURCE_DIR / path) ? path.parent_path().generic_string() : "";
}

bool mayInclude(const std::string& from, const std::string& to) {
  if (from == "plugins/hooks-webhook") return to == kForWebhook || mayInclude(kForWebhook, to);
  if ((from == "plugins/transport-tls" || from == "plugins/consensus-etcd/etcd") && to == "core/tls")
    return true;
  if (from.starts_with("plugins/")) return kForPlugins.contains(to);
  const auto layer = layers().find(from);
  return layer != layers().end() && layer->second.mayInclude.contains(to);
}

TEST(Tidy, EveryFolderIsDeclared) {
  for (const SourceFile& file : sourcesBelow({"core", "cli", "clients/cpp"}))
    EXPECT_TRUE(layers().contains(file.folder()) || file.folder().starts_with("core/include/clusterkit"))
        << file.path << ": no clusterkit_folder() declares its folder";
}

TEST(Tidy, FoldersIncludeOnlyWhatTheyDeclare) {
  for (const SourceFile& file : product())
    for (const Include& include : file.includes()) {
      EXPECT_THAT(include.header, testing::Not(testing::HasSubstr(".."))) << at(file, include.line);
      const std::string to = folderOf(include.header);
      EXPECT_TRUE(to.empty() || mayInclude(file.folder(), to))
          << at(file, include.line) << ": " << file.folder() << " must not include " << include.header;
    }
}

TEST(Tidy, ThirdPartyHeadersStayInTheirFolder) {
  for (const SourceFile& file : product())
    for (const Include& include : file.includes())
      for (const Home& home : homes()) {
        if (!std::regex_search(include.header, home.header)) continue;
        const auto holdsFile = [&](const std::string& prefix) {
          return file.path.string().starts_with(prefix);
        };
        EXPECT_TRUE(std::ranges::any_of(home.homes, holdsFile))
            << at(file, include.line) << ": " << include.header;
      }
}

TEST(Tidy, PureFoldersUseNoThreadClockFileSocketOrRandomSource) {
  static const std::set<std::string> headers = {
      "thread",  "mutex",     "condition_variable", "fstream",      "iostream",
      "random",  "ctime",     "filesystem",         "sys/socket.h", "unistd.h",
      "fcntl.h", "pthread.h", "shared_mutex",       "future",       "time.h"};
  static const std::regex calls(
      R"(steady_clock::now|system_clock::now|\bstd::rand\b|\bgetrandom\b|\bgetenv\b|\bsleep_for\b|\bprintf\()");
  for (const SourceFile& file : product()) {
    if (!isPure(file)) continue;
    for (const Include& include : file.includes())
      EXPECT_FALSE(headers.contains(include.header)) << at(file, include.line) << ": " << include.header;
    for (std::size_t i = 0; i < file.lines.size(); ++i)
      EXPECT_FALSE(std::regex_search(file.lines[i], calls)) << at(file, static_cast<int>(i) + 1);
  }
}

// Matches such as `state.level >= 2`, `levelOf(version) == 0` and `3 < state.level`.
bool comparesLevelWithNumber(const std::string& line) {
  static const std::regex comparison(
      R"((\blevel_?|[fF]eature_?[lL]evel\w*(\(\))?|\b(levelOf|commonLevel|newestLevel)\([^()]*\)))"
      R"( ([<>]=?|[=!]=) \d|\b\d+ ([<>]=?|[=!]=) [\w.>()-]*(\blevel_?|[fF]eatureLevel)\b)");
  return line.contains("evel") && std::regex_search(line, comparison);
}

TEST(Tidy, FeatureLevelsAreComparedWithNamedConstants) {
  ASSERT_TRUE(comparesLevelWithNumber("if (state.level >= 2) return;"));
  ASSERT_TRUE(comparesLevelWithNumber("return 3 < coordinator.current().level;"));
  for (const SourceFile& file : sourcesBelow({"core", "cli"}))
    for (std::size_t i = 0; i < file.lines.size(); ++i)
      EXPECT_FALSE(comparesLevelWithNumber(file.lines[i]))
          << at(file, static_cast<int>(i) + 1) << ": name the level by what it decides";
}

TEST(Tidy, FilesAndFunctionsStayShort) {
  for (const SourceFile& file : everySource()) {
    EXPECT_LE(file.lines.size(), static_cast<std::size_t>(kFileLimit))
        << file.path << " is too long: split it";
    for (const Function& function : file.functions())
      EXPECT_LE(function.length, kFunctionLimit) << at(file, function.line) << ": " << function.firstLine;
  }
}

TEST(Tidy, FoldersStaySmall) {
  std::map<std::string, std::set<std::string>> stems;  // A header and its source count as one.
  for (const SourceFile& file : everySource()) stems[file.folder()].insert(file.path.stem());
  for (const auto& [folder, names] : stems)
    EXPECT_LE(std::ssize(names), kFolderLimit) << folder << " has too many sources: split it";
}

}  // namespace
}  // namespace clusterkit::tidy
