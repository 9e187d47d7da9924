// Options and variables of `clusterkit`.
#include "cli/common/command_line.hpp"

#include <gmock/gmock.h>

#include <map>

namespace clusterkit::cli {
namespace {

using testing::ElementsAre;

Request parse(const std::vector<std::string>& words, std::map<std::string, std::string> variables = {}) {
  return parseCommandLine(words, [&](const char* name) { return variables[name]; });
}

std::string refusalOf(const std::vector<std::string>& words) {
  try {
    parse(words);
  } catch (const UsageError& error) {
    return error.what();
  }
  return "";
}

TEST(CommandLine, TakesEachOptionFromItsVariableToo) {
  const std::map<std::string, std::string> variables = {{"CLUSTERKIT_ADDRESS", "n1:8080"},
                                                        {"CLUSTERKIT_TOKEN_FILE", "token"},
                                                        {"CLUSTERKIT_AUTHORITIES", "ca.pem"},
                                                        {"CLUSTERKIT_CERTIFICATE", "ann.pem"},
                                                        {"CLUSTERKIT_KEY", "ann.key"}};
  const Request request = parse({"status"}, variables);
  EXPECT_EQ(request.address, "n1:8080");
  EXPECT_EQ(request.access.tokenFile, "token");
  EXPECT_EQ(request.access.authorities, "ca.pem");
  EXPECT_EQ(request.access.certificate, "ann.pem");
  EXPECT_EQ(request.access.key, "ann.key");
  const Request other =
      parse({"--token-file", "mine", "--authorities", "b.pem", "--address", "n2:1", "status"}, variables);
  EXPECT_EQ(other.address, "n2:1");
  EXPECT_EQ(other.access.tokenFile, "mine");
  EXPECT_EQ(other.access.authorities, "b.pem");
}

TEST(CommandLine, TakesTheNodesOfAWorkerOnlyForAnAddressAmongThem) {
  const auto nodesOf = [](const std::vector<std::string>& words, const char* address, const char* list) {
    return parse(words, {{"CLUSTERKIT_ADDRESS", address}, {kWorkerNodes, list}}).nodes;
  };
  EXPECT_THAT(nodesOf({"status"}, "b:1", "a:1,b:1,c:1"), ElementsAre("b:1", "c:1", "a:1"));
  EXPECT_THAT(nodesOf({"status"}, "other:1", "a:1,b:1"), ElementsAre());
  EXPECT_THAT(nodesOf({"--address", "a:1", "status"}, "a:1", "a:1,b:1"), ElementsAre());
  EXPECT_THROW(nodesOf({"status"}, "a:1", "a:1,nowhere"), UsageError);
}

TEST(CommandLine, TakesSeveralAddressesFromTheLastOption) {
  const Request request = parse({"--address", "a:1", "status", "--address", "b:1, c:1"});
  EXPECT_EQ(request.address, "b:1");
  EXPECT_THAT(request.nodes, ElementsAre("b:1", "c:1"));
  EXPECT_THAT(refusalOf({"--address", "a:1,", "status"}), testing::StartsWith("an address is empty"));
}

TEST(CommandLine, TakesTheTokenThatStandsNearest) {
  const std::map<std::string, std::string> variables = {{"CLUSTERKIT_TOKEN", "t"},
                                                        {"CLUSTERKIT_TOKEN_FILE", "file"}};
  EXPECT_EQ(parse({"status"}, variables).access.token, "t");
  EXPECT_EQ(parse({"status"}, variables).access.tokenFile, "");
  EXPECT_EQ(parse({"--token-file", "mine", "status"}, variables).access.token, "");
}

TEST(CommandLine, LeavesKeysAndValuesThatLookLikeOptionsAlone) {
  EXPECT_THAT(parse({"kv", "put", "--key", "--token-file"}).words,
              ElementsAre("kv", "put", "--key", "--token-file"));
}

TEST(CommandLine, NamesWhatIsMissing) {
  EXPECT_EQ(refusalOf({"--token-file"}), "--token-file needs FILE");
  EXPECT_EQ(refusalOf({"status", "--address"}), "--address needs HOST:PORT");
  EXPECT_EQ(refusalOf({"--token", "t", "status"}), "'--token' is not an option: did you mean --token-file?");
  EXPECT_EQ(refusalOf({"-http-addr=a:1", "status"}),
            "'-http-addr' is not an option: did you mean --address?");
}

}  // namespace
}  // namespace clusterkit::cli
