// Help is made from the table of commands, and is true.
#include "cli/help.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <array>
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

TEST(Help, LeavesWhatFollowsTwoDashesAlone) {
  for (const char* line :
       {"kv get -- --help", "kv put -- key --help", "kv put key -- -h", "lock job -- tar --help",
        "work jobs -- tar -h", "service register web --tag=--help"})
    EXPECT_EQ(helpFor(line), "") << line;
}

TEST(Help, TakesEffectInEveryPlaceOfEveryCommand) {
  std::size_t tried = 0;
  for (const Command& command : commands()) {
    std::vector<std::string> lines{command.name + (" " + std::string(command.example))};
    for (const std::string& usage : Arguments::flagsOf(command.syntax))
      lines.push_back(command.name + (" x " + usage));
    lines.push_back(std::string("--token-file f --address a:1 ") + command.name + " x y --address a:1");
    for (const std::string& line : lines) {
      const std::vector<std::string> words = splitTrimmed(trimmed(line), ' ');
      const auto last = std::ranges::find(words, "--") - words.begin();
      for (std::ptrdiff_t at = 0; at <= last; ++at) {
        std::vector<std::string> typed(words.begin(), words.begin() + at);
        typed.emplace_back(std::array{"--help", "-h", "-help"}.at(++tried % 3));
        // Before the command's name, the words that follow would be a topic, so they are left out.
        if (std::ranges::contains(typed, splitTrimmed(command.name, ' ').back()))
          typed.insert(typed.end(), words.begin() + at, words.end());
        std::ostringstream text;
        Printer out(text, {});
        EXPECT_TRUE(printHelpFor(parseCommandLine(typed, [](const char*) { return ""; }).words, out, out))
            << joined(typed);
      }
    }
  }
}

TEST(Help, FailsAndSaysHowToPassTheWordWhenItIsInThePlaceOfAValue) {
  for (const auto& [line, advice] :
       {std::pair("kv put key --help", "clusterkit kv put -- key --help"),
        std::pair("kv put key -h --ttl 5s", "clusterkit kv put --ttl 5s -- key -h"),
        std::pair("service register web --tag -h", "--tag=-h")}) {
    std::ostringstream text, errors;
    Printer out(text, {}), error(errors, {});
    EXPECT_EQ(printHelpFor(splitTrimmed(line, ' '), out, error), 2) << line;
    EXPECT_THAT(text.str(), HasSubstr("Example:"));
    EXPECT_THAT(errors.str(), HasSubstr(advice));
  }
}

TEST(Help, CanBePassedToEveryFlagAfterAnEqualsSign) {
  for (const Command& command : commands()) {
    for (const std::string& usage : Arguments::flagsOf(command.syntax)) {
      if (!usage.contains(' ') || usage.ends_with(']')) continue;
      const std::string flag = usage.substr(0, usage.find(' ')), example = command.example;
      auto words =
          splitTrimmed(trimmed(command.name + (" " + example.substr(0, example.find_first_of("<>")))), ' ');
      words.insert(std::ranges::find(words, "--"), flag + "=--help");
      EXPECT_THAT(invocationOf(words).arguments.values(flag), testing::Contains("--help")) << joined(words);
    }
  }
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
