#include "cli/invocation.hpp"

#include <algorithm>
#include <string_view>

#include "base/text.hpp"
#include "cli/arguments/foreign_flags.hpp"
#include "cli/common/command_line.hpp"
#include "cli/table/aliases.hpp"

namespace clusterkit::cli {
namespace {

Arguments argumentsOf(const Command& command, const std::vector<std::string>& typed) {
  try {
    return {command.name, command.syntax, command.words, typed};
  } catch (const UsageError& error) {
    std::vector<std::string> options;
    for (const AccessOption& option : accessOptions())
      if (std::string_view(command.syntax).find(option.name) == std::string_view::npos)
        options.push_back(option.name);
    for (auto word = typed.begin(); word != typed.end() && *word != "--"; ++word) {
      if (*word == "--tasks" && std::string_view(command.name) == "work")
        throw UsageError(
            "'--tasks' is not an option of work; name the tasks first: clusterkit group set GROUP --tasks "
            "A,B");
      const std::string option = flagMeantBy(*word, options);
      if (!option.empty() && (option == *word || dynamic_cast<const MisspelledFlag*>(&error) == nullptr))
        throw UsageError(option + " must come before the command: clusterkit " + option + " FILE " +
                         command.name);
    }
    throw;
  }
}

std::string secondWordOf(const Command& command) { return splitTrimmed(command.name, ' ').back(); }

// Returns "kv get" for "kv" and "gte", or just "kv" if the second word resembles none.
std::string nearestBelow(const std::string& first, const std::vector<std::string>& words) {
  std::vector<std::string> seconds;
  for (const Command* command : commandsBelow(first)) seconds.push_back(secondWordOf(*command));
  const std::string second = words.size() > 1 ? nearestName(words[1], seconds) : "";
  return second.empty() ? first : first + " " + second;
}

// Returns "" if no command is similar.
std::string nearestCommand(const std::vector<std::string>& words) {
  std::vector<std::string> firsts, owners;
  for (const Command& command : commands()) {
    firsts.push_back(splitTrimmed(command.name, ' ').front());
    if (secondWordOf(command) == words[0]) owners.emplace_back(command.name);
  }
  // For example, "export" gives "kv export".
  if (!owners.empty()) return (owners.size() > 1 ? "one of " : "") + joined(owners);
  firsts.insert(firsts.end(), {"help", "version"});
  for (const Alias& alias : otherNames())
    if (alias.typed.find(' ') == std::string_view::npos) firsts.emplace_back(alias.typed);
  const std::string first = nearestName(lowered(words[0]), firsts);
  if (!first.empty()) return nearestBelow(first, words);
  for (const std::string& one : firsts)
    if (words[0].size() > 2 && one.starts_with(words[0])) return nearestBelow(one, words);
  return {};
}

}  // namespace

Named commandNamedBy(const std::vector<std::string>& typed) {
  const std::vector<std::string> words = inOurWords(typed);
  Named named;
  std::size_t longest = 0;
  for (const Command& command : commands()) {
    const std::size_t length = wordsNaming(command.name, words);
    if (length <= longest) continue;
    longest = length;
    named = {&command, {words.begin() + static_cast<std::ptrdiff_t>(length), words.end()}};
  }
  return named;
}

std::vector<const Command*> commandsBelow(const std::string& word) {
  std::vector<const Command*> below;
  for (const Command& command : commands())
    if (std::string_view(command.name).starts_with(word + " ")) below.push_back(&command);
  return below;
}

void refuseCommand(const std::vector<std::string>& words) {
  const std::string problem =
      "'" + words[0] + (words.size() > 1 ? " " + words[1] : "") + "' is not a command; ";
  if (const std::vector<const Command*> below = commandsBelow(words[0]); !below.empty()) {
    if (const std::string nearest = nearestBelow(words[0], words); nearest != words[0])
      throw UsageError(problem + "did you mean " + nearest + "?");
    std::vector<std::string> seconds;
    for (const Command* command : below) seconds.push_back(secondWordOf(*command));
    throw UsageError(problem + words[0] + " has " + joined(seconds));
  }
  if (const std::string advice = adviceFor(words); !advice.empty()) throw UsageError(problem + advice);
  const std::string nearest = nearestCommand(words);
  throw UsageError(problem + (nearest.empty() ? "see clusterkit help" : "did you mean " + nearest + "?"));
}

Invocation invocationOf(const std::vector<std::string>& words) {
  const auto [command, rest] = commandNamedBy(words);
  if (command == nullptr) refuseCommand(words);
  // `access clsoe` resolves to the command `access`, which takes no words. Report it as a misspelled command.
  if (!rest.empty() && !rest[0].starts_with('-') && *command->syntax == '\0' &&
      !commandsBelow(command->name).empty())
    refuseCommand(words);
  return {*command, argumentsOf(*command, rest)};
}

}  // namespace clusterkit::cli
