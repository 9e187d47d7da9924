// The table of commands finds the command that a user means.
#include <gmock/gmock.h>

#include "base/text.hpp"
#include "cli/invocation.hpp"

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
  EXPECT_EQ(outcomeOf({"kv", "take"}), "'kv take' is no command; see clusterkit help");
}

TEST(Commands, AreListedForTheirFirstWord) {
  EXPECT_THAT(outcomeOf({"group"}), testing::HasSubstr("\n  group add GROUP"));
  EXPECT_EQ(outcomeOf({"group", "--help"}), outcomeOf({"group"}));
  EXPECT_THAT(outcomeOf({"kv"}), testing::HasSubstr("\n  kv get KEY"));
  EXPECT_THAT(outcomeOf({"kv"}), testing::Not(testing::HasSubstr("group add")));
  EXPECT_EQ(outcomeOf({"gro"}), "'gro' is no command; see clusterkit help");
}

TEST(Commands, SayWhereTheTasksOfAWorkerAreNamed) {
  EXPECT_THAT(outcomeOf({"work", "jobs", "--tasks", "a,b", "--", "true"}),
              testing::HasSubstr("clusterkit group set"));
  EXPECT_EQ(outcomeOf({"work", "jobs", "--", "program", "--tasks"}), "work");
}

TEST(Commands, SayWhereAnOptionOfTheProgramBelongs) {
  EXPECT_EQ(outcomeOf({"status", "--token-file", "f"}),
            "--token-file stands before the command: clusterkit --token-file FILE status");
  EXPECT_EQ(outcomeOf({"kv", "get", "--token-file"}), "kv get");
  EXPECT_THAT(outcomeOf({"token", "new", "--certificate"}), testing::StartsWith("NAME is missing"));
}

}  // namespace
}  // namespace clusterkit::cli
