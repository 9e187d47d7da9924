// The log of a real run, as docs/reference/logs.md describes it, in a file and in the journal of systemd.
#include <Poco/JSON/Parser.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <fstream>
#include <regex>
#include <sstream>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

using Poco::JSON::Object;
using testing::Contains;
using testing::Each;
using testing::IsEmpty;
using testing::MatchesRegex;
using testing::Not;

std::vector<std::string> linesOf(const std::string& text) {
  std::vector<std::string> out;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) out.push_back(line);
  return out;
}

// The cells of a row of a table in Markdown, without ` around words.
std::vector<std::string> cellsOf(const std::string& row) {
  std::vector<std::string> cells;
  std::istringstream in(row);
  for (std::string cell; std::getline(in, cell, '|');) {
    std::erase(cell, '`');
    const auto first = cell.find_first_not_of(' ');
    cells.push_back(first == std::string::npos ? ""
                                               : cell.substr(first, cell.find_last_not_of(' ') - first + 1));
  }
  return cells;
}

class LogPage {
 public:
  std::map<std::string, std::string> types;                 // of fields
  std::map<std::string, std::string> levels;                // of events
  std::map<std::string, std::vector<std::string>> details;  // their fields

  LogPage() {
    std::ifstream in(CLUSTERKIT_SOURCE_DIR "/docs/reference/logs.md");
    std::string heading;
    for (std::string line; std::getline(in, line);) {
      if (line.starts_with("## ")) heading = line;
      if (!line.starts_with("| `")) continue;
      const std::vector<std::string> cells = cellsOf(line);  // the first one is before the first |
      if (heading == "## Fields") types[cells.at(1)] = cells.at(2);
      if (heading != "## Events") continue;
      levels[cells.at(1)] = cells.at(2);
      std::istringstream fields(cells.at(3));
      for (std::string field; std::getline(fields >> std::ws, field, ',');)
        details[cells.at(1)].push_back(field);
    }
  }
};

std::string typeOf(const Object& line, const std::string& field) {
  const auto value = line.get(field);
  return value.isString() ? "string" : value.isBoolean() ? "boolean" : "number";
}

void expectDescribed(const LogPage& page, const std::string& text) {
  Poco::JSON::Parser parser;
  const Object::Ptr line = parser.parse(text).extract<Object::Ptr>();
  ASSERT_THAT(
      text, MatchesRegex(
                "\\{\"time\":\"[^\"]+Z\",\"level\":\"(debug|info|warn|error)\",\"event\":\"[a-z_]+\".*\\}"));
  for (const std::string& field : line->getNames()) {
    const auto known = page.types.find(field.ends_with("_ms") ? "…_ms" : field);
    if (known == page.types.end()) continue;
    EXPECT_EQ(typeOf(*line, field), known->second) << field << " in " << text;
  }
  const auto event = line->getValue<std::string>("event");
  if (!page.levels.contains(event)) return;
  EXPECT_EQ(line->getValue<std::string>("level"), page.levels.at(event)) << text;
  if (!page.details.contains(event)) return;
  for (const std::string& field : page.details.at(event))
    EXPECT_TRUE(line->has(field) || field == "by") << field << " in " << text;  // nobody shows a token here
}

TEST(Log, OfARealRunIsAsThePageSays) {
  TestCluster cluster({{"log.format", "json"}, {"log.level", "debug"}});
  const std::filesystem::path file = cluster.folder() / "node.log";
  TestNode& node = cluster.addStarted({{"log.file", file.string()}});
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  cluster.addStarted();
  ASSERT_TRUE(eventually([&] { return cluster.allActive(2); }));
  node.set("http.threads", "2");
  node.set("http.max_headers", "50");
  node.set("events.retain", "500");
  node.writeConfig();
  EXPECT_EQ(node.send({.method = "POST", .target = "/v1/node/reload"}).status, 200);
  node.set("http.max_headers", "many");
  node.writeConfig();
  EXPECT_EQ(node.send({.method = "POST", .target = "/v1/node/reload"}).status, 400);
  EXPECT_EQ(node.stop(), 0);

  const LogPage page;
  ASSERT_EQ(page.types.at("time"), "string");
  std::vector<std::string> events;
  for (const std::string& line : linesOf(readFile(file))) {
    expectDescribed(page, line);
    events.push_back(std::regex_replace(line, std::regex(".*\"event\":\"([a-z_]+)\".*"), "$1"));
  }
  for (const char* event :
       {"clusterkit", "addresses", "role", "node_joined", "setting_changed", "setting_waits",
        "setting_not_used", "reloaded", "reload_refused", "stopping", "stopped"}) {
    EXPECT_THAT(events, Contains(event));
    EXPECT_TRUE(page.levels.contains(event)) << event << " is not in docs/reference/logs.md";
  }
}

TEST(Log, NamesTheWebUiWhenReadyAndPeersByTheirNodeId) {
  TestCluster cluster;
  cluster.startThree();
  TestNode& node = cluster.node(1);
  const auto logs = [&](const std::string& pattern) {
    return eventually(
        [&] { return testing::Value(node.log() + cluster.node(2).log(), testing::ContainsRegex(pattern)); });
  };
  EXPECT_TRUE(logs(" ready node=node-1 web_ui=http://" + node.address() + "/ui/\n")) << node.log();
  ASSERT_TRUE(eventually(
      [&] { return node.send({.method = "DELETE", .target = "/v1/nodes/node-3"}).status / 100 == 2; }));
  EXPECT_TRUE(logs("_change node=node-3 [^\n]*was removed")) << node.log();
  cluster.node(2).kill9();
  EXPECT_TRUE(logs("peer_down [^\n]* node=node-2\n")) << node.log();
  EXPECT_THAT(node.log(), Not(testing::ContainsRegex("=\"\"|feature_level| ready node=.* ready node=")));
}

// systemd names the stream of a service by device and inode.
std::string journalAt(const std::filesystem::path& file) {
  struct stat there {};
  EXPECT_EQ(::stat(file.c_str(), &there), 0);
  return std::to_string(there.st_dev) + ":" + std::to_string(there.st_ino);
}

std::vector<std::string> linesOfARunWith(const TempDir& directory, const std::string& stream,
                                         const std::string& logFile) {
  const std::filesystem::path output = directory.path() / "output";
  std::vector<std::string> command{daemonPath()};
  for (const std::string& setting :
       {std::string("node.id=n1"), std::string("http.listen=127.0.0.1:0"),
        std::string("transport.listen=127.0.0.1:0"), "node.data_dir=" + (directory.path() / "data").string(),
        std::string("log.level=debug"),
        std::string(logFile.empty() ? "log.format=text" : "log.file=" + logFile)}) {
    command.insert(command.end(), {"--set", setting});
  }
  Process node({command, output, {{"JOURNAL_STREAM", stream}}});
  const std::string log = logFile.empty() ? output.string() : logFile;
  EXPECT_TRUE(eventually([&] { return readFile(log).find("role=leader") != std::string::npos; }));
  node.signal(SIGTERM);
  EXPECT_EQ(node.waitExit(std::chrono::seconds(10)), 0);
  return linesOf(readFile(log));
}

TEST(Log, ToTheJournalOfSystemdEachLineHasItsPriority) {
  const TempDir directory;
  const auto lines = linesOfARunWith(directory, journalAt(directory.write("output", "")), "");
  EXPECT_THAT(lines, Each(MatchesRegex("<(7>[^ ]+ debug|6>[^ ]+ info|4>[^ ]+ warn|3>[^ ]+ error) .*")));
  EXPECT_THAT(lines, Contains(MatchesRegex("<6>.* stopped")));
}

TEST(Log, ElsewhereNoLineHasAMark) {
  const TempDir directory;
  const std::string file = (directory.path() / "node.log").string();
  const std::string journal = journalAt(directory.write("output", ""));
  EXPECT_THAT(linesOfARunWith(directory, journal, file), Each(Not(MatchesRegex("<.*"))))
      << "a file is no journal";
  EXPECT_THAT(linesOfARunWith(directory, "1:2", ""), Each(Not(MatchesRegex("<.*"))))
      << "another one's stream";
}

// The reason why a node does not start is no line of its log, and an error all the same.
TEST(Log, TheJournalHasTheReasonOfARefusedStartAsAnError) {
  const TempDir directory;
  const std::filesystem::path output = directory.write("output", "");
  Process node({{daemonPath(), "--set", "node.id=n1"}, output, {{"JOURNAL_STREAM", journalAt(output)}}});
  EXPECT_EQ(node.waitExit(std::chrono::seconds(10)), 2);
  EXPECT_THAT(linesOf(readFile(output)), Each(MatchesRegex("<3>clusterkitd: .*")));
  EXPECT_THAT(linesOf(readFile(output)), Not(IsEmpty()));
}

}  // namespace
}  // namespace clusterkit::test
