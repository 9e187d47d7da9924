// Help is made from the table of commands, and is true.
#include "cli/help.hpp"

#include <gmock/gmock.h>

#include <sstream>

#include "base/text.hpp"
#include "cli/common/command_line.hpp"
#include "cli/invocation.hpp"
#include "cli/table/overview.hpp"

namespace clusterkit::cli {
namespace {

using testing::HasSubstr;

// Returns "" if the words are a command to run.
std::string helpFor(const std::string& line, const Terminal& terminal = {}) {
  std::ostringstream text;
  Printer out(text, terminal);
  return printHelpFor(splitTrimmed(line, ' '), out, out) ? text.str() : "";
}

TEST(Help, NamesEveryCommandWithAFewWords) {
  const std::string screen = helpFor("help");
  for (const CommandGroup& group : commandGroups())
    for (const OverviewRow& row : overviewOf(group))
      EXPECT_THAT(screen, testing::ContainsRegex(" " + row.word + "  +" + row.summary)) << "on one line";
  for (std::size_t begin = 0, end = 0; (end = screen.find('\n', begin)) != std::string::npos; begin = end + 1)
    EXPECT_LE(end - begin, 80U) << screen.substr(begin, end - begin);
  for (const Command& command : commands())
    EXPECT_THAT(screen, testing::ContainsRegex("[ (]" + splitTrimmed(command.name, ' ').back() + "[ ,)]"));
  EXPECT_EQ(helpFor("-h"), screen);
}

TEST(Help, OfEveryCommandHasItsFlagsAndAnExample) {
  for (const Command& command : commands()) {
    const std::string name = command.name, text = helpFor("help " + name);
    EXPECT_THAT(text, HasSubstr("Example:\n  clusterkit " + name));
    EXPECT_EQ(helpFor(name + " --help"), text);
    EXPECT_EQ(helpFor(name + " -h", {.present = true}), helpFor("help " + name, {.present = true}));
    std::vector<std::string> declared, explained;
    for (const std::string& usage : Arguments::flagsOf(command.syntax)) {
      EXPECT_THAT(text, HasSubstr("\n  " + usage)) << name;
      if (usage != "--watch") declared.push_back(usage.substr(0, usage.find(' ')));
    }
    for (const Flag& flag : command.flags) explained.emplace_back(flag.name);
    EXPECT_THAT(explained, testing::UnorderedElementsAreArray(declared)) << name;
  }
}

TEST(Help, HasOnlyExamplesThatTheirCommandTakes) {
  for (const Command& command : commands()) {
    const std::string line = command.name + (" " + std::string(command.example));
    const auto words = splitTrimmed(trimmed(line.substr(0, line.find_first_of("<>"))), ' ');
    const Invocation call = invocationOf(parseCommandLine(words, [](const char*) { return ""; }).words);
    EXPECT_STREQ(call.command.name, command.name);
    for (const std::string& word : call.arguments.words()) EXPECT_FALSE(word.starts_with("--")) << line;
  }
}

TEST(Help, LeavesKeysValuesAndOtherProgramsAlone) {
  for (const char* line : {"kv get -- --help", "kv put key --help", "kv put -h value", "kv delete -h",
                           "lock -h -- tar", "lock job -- tar --help", "service register web --tag --help"})
    EXPECT_EQ(helpFor(line), "") << line;
  for (const char* line :
       {"drain n3 --help", "lock job --help -- tar", "kv put key value --help", "members -h"})
    EXPECT_THAT(helpFor(line), HasSubstr("Example:")) << line;
}

TEST(Help, ListsTheCommandsOfAFirstWord) {
  EXPECT_THAT(helpFor("group"), HasSubstr("\n  group add "));
  EXPECT_THAT(helpFor("kv"), testing::Not(HasSubstr("group add")));
  EXPECT_EQ(helpFor("group --help"), helpFor("help group"));
  EXPECT_THAT(helpFor("help rebalance"), HasSubstr("\n  rebalance plan "));
  EXPECT_THROW(helpFor("help nothing"), UsageError);
}

}  // namespace
}  // namespace clusterkit::cli
