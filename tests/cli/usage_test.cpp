// The table of commands finds the command that a user means.
#include <gmock/gmock.h>

#include "base/text.hpp"
#include "cli/common/command_line.hpp"
#include "cli/groups/task_names.hpp"
#include "cli/invocation.hpp"
#include "cli/table/aliases.hpp"

namespace clusterkit::cli {
namespace {

std::string outcomeOf(const std::vector<std::string>& words) {
  try {
    return invocationOf(words).command.name;
  } catch (const UsageError& error) {
    return error.what();
  }
}

TEST(Commands, NoneHidesAnotherOne) {
  for (const Command& command : commands())
    EXPECT_THAT(outcomeOf(splitTrimmed(command.name, ' ')), testing::HasSubstr(command.name));
  EXPECT_EQ(outcomeOf({"rebalance", "settings"}), "rebalance settings");
}

TEST(Commands, AcceptEveryFlagThatTheirSyntaxShows) {
  for (const Command& command : commands()) {
    const std::string syntax = command.syntax;
    for (auto at = syntax.find("--"); at != std::string::npos; at = syntax.find("--", at + 2)) {
      std::vector<std::string> words = splitTrimmed(command.name, ' ');
      words.push_back(syntax.substr(at, syntax.find_first_of(" ]|", at) - at));
      EXPECT_THAT(outcomeOf(words), testing::Not(testing::HasSubstr("is not an option")));
    }
  }
}

std::string outcomeOfLine(const std::string& line) { return outcomeOf(splitTrimmed(line, ' ')); }

TEST(Commands, TakeEitherAWordOrTheFlagInItsPlace) {
  for (const char* line : {"promote 7 --lose-writes", "promote --all --lose-writes"})
    EXPECT_EQ(outcomeOfLine(line), "promote");
  for (const char* line : {"promote --lose-writes", "promote 7 --all --lose-writes", "promote --all"})
    EXPECT_EQ(outcomeOfLine(line), "usage: clusterkit promote PARTITION|--all --lose-writes");
}

TEST(Commands, NameTheNearestWordForAWrongOne) {
  EXPECT_EQ(outcomeOfLine("stauts"), "'stauts' is not a command; did you mean status?");
  EXPECT_EQ(outcomeOfLine("gruop lsit"), "'gruop lsit' is not a command; did you mean group list?");
  EXPECT_EQ(outcomeOfLine("kv gte a"), "'kv gte' is not a command; did you mean kv get?");
  EXPECT_EQ(outcomeOfLine("access clsoe"), "'access clsoe' is not a command; did you mean access close?");
  EXPECT_EQ(outcomeOfLine("export"), "'export' is not a command; did you mean kv export?");
  EXPECT_EQ(outcomeOfLine("xyzzy"), "'xyzzy' is not a command; see clusterkit help");
  EXPECT_THAT(outcomeOfLine("kv take"), testing::HasSubstr("kv has get, put"));
  EXPECT_THAT(outcomeOfLine("drain n3 --dry-rn"), testing::HasSubstr("did you mean --dry-run?"));
  EXPECT_THAT(outcomeOfLine("nodes -format=json"), testing::HasSubstr("did you mean --json?"));
}

TEST(Commands, TakeTheAliasesOfConsulAndEtcdctlOrNameOurs) {
  for (const Alias& habit : otherNames()) {
    const Command* command = commandNamedBy(splitTrimmed(habit.typed, ' ')).command;
    ASSERT_NE(command, nullptr) << habit.typed;
    EXPECT_EQ(command->name, habit.ours);
  }
  for (const char* typed : {"member remove", "force-leave", "operator raft remove-peer",
                            "leave",         "maint",       "member",
                            "node",          "operator",    "endpoint",
                            "alarm",         "catalog",     "lease revoke",
                            "lease",         "elect",       "monitor",
                            "event",         "auth enable", "auth disable",
                            "auth",          "acl",         "user",
                            "role",          "leader",      "hooks",
                            "hook",          "keygen",      "tls",
                            "backup",        "restore"}) {
    const std::string advice = outcomeOfLine(typed);
    ASSERT_THAT(advice, testing::HasSubstr("help "));
    const std::string ours = advice.substr(advice.rfind("help ") + 5);
    EXPECT_NE(commandNamedBy(splitTrimmed(ours, ' ')).command, nullptr) << advice;
  }
  using Typed = std::vector<std::string>;
  EXPECT_EQ(inOurWords({"get", "app/", "--prefix"}), (Typed{"kv", "list", "app/", "--values"}));
  EXPECT_EQ(inOurWords({"kv", "get", "-keys", "app/"}), (Typed{"kv", "list", "app/"}));
  EXPECT_EQ(inOurWords({"kv", "del", "-recurse", "app/"}), (Typed{"kv", "delete", "app/", "--prefix"}));
}

TEST(Commands, TakeAKeyThatLooksLikeAFlagOnlyAfterTwoDashes) {
  for (const char* verb : {"get", "delete"}) {
    for (const char* key : {"-recurse", "--prefix", "--"})
      EXPECT_THAT(invocationOf({"kv", verb, "--", key}).arguments.words(), testing::ElementsAre(key));
    for (const char* key : {"--prefix", "--"}) EXPECT_THROW(invocationOf({"kv", verb, key}), UsageError);
  }
}

TEST(Commands, SayWhereTheTasksOfAWorkerAreNamed) {
  EXPECT_THAT(outcomeOf({"work", "jobs", "--tasks", "a,b", "--", "true"}),
              testing::HasSubstr("clusterkit group set"));
  EXPECT_EQ(outcomeOf({"work", "jobs", "--", "program", "--tasks"}), "work");
}

TEST(Commands, SayWhereAnOptionOfTheProgramBelongs) {
  EXPECT_EQ(outcomeOf({"status", "--token-file", "f"}),
            "--token-file must come before the command: clusterkit --token-file FILE status");
  EXPECT_EQ(outcomeOf({"kv", "get", "--", "--token-file"}), "kv get");
  EXPECT_THAT(outcomeOf({"token", "new", "--certificate"}), testing::StartsWith("NAME is missing"));
}

TEST(Commands, TakeAnAddressWithAnEqualsSignAnywhereBeforeTwoDashes) {
  const auto parsed = [](const std::string& line) {
    const Request request = parseCommandLine(splitTrimmed(line, ' '), [](const char*) { return ""; });
    return request.address + ": " + joined(request.words);
  };
  EXPECT_EQ(parsed("nodes --address=a:1"), "a:1: nodes");
  EXPECT_EQ(parsed("kv get --address=a:1 key"), "a:1: kv, get, key");
  EXPECT_EQ(parsed("kv put --address=a:1 -- key --address=v"), "a:1: kv, put, --, key, --address=v");
  EXPECT_EQ(parsed("lock a -- run --address=b:2"), "127.0.0.1:8080: lock, a, --, run, --address=b:2");
}

TEST(Commands, IgnorePastedBlanksAroundTheItemsOfAList) {
  const std::string list = "\uFEFFa:1\u200B,\u00A0b:1\u3000";
  EXPECT_THAT(parseCommandLine({"--address", list, "nodes"}, [](const char*) { return ""; }).nodes,
              testing::ElementsAre("a:1", "b:1"));
  EXPECT_THAT(tasksOfWords({list}), testing::ElementsAre("a:1", "b:1"));
}

TEST(Commands, PointToTheWebUiTheLeaderAndTheSinks) {
  EXPECT_THAT(outcomeOfLine("ui"), testing::HasSubstr("/ui/"));
  EXPECT_THAT(outcomeOfLine("leader"), testing::HasSubstr("help status"));
  EXPECT_THAT(outcomeOfLine("hooks"), testing::HasSubstr("help sink list"));
}

}  // namespace
}  // namespace clusterkit::cli
