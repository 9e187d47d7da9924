#include <algorithm>

#include "cli/commands.hpp"
#include "cli/common/command_line.hpp"

namespace clusterkit::cli {
namespace {

std::string row(std::string left, const std::string& about) {
  left.resize(std::max<std::size_t>(left.size() + 2, 52), ' ');
  return "  " + left + about + "\n";
}

Arguments argumentsOf(const Command& command, const std::vector<std::string>& typed) {
  try {
    return {command.name, command.syntax, command.words, typed};
  } catch (const UsageError&) {
    for (auto word = typed.begin(); word != typed.end() && *word != "--"; ++word) {
      if (*word == "--tasks" && std::string_view(command.name) == "work")
        throw UsageError(
            "'--tasks' is no option of work; name the tasks first: clusterkit group set GROUP --tasks A,B");
      if (accessOption(*word) != nullptr &&
          std::string_view(command.syntax).find(*word) == std::string_view::npos)
        throw UsageError(*word + " stands before the command: clusterkit " + *word + " FILE " + command.name);
    }
    throw;
  }
}

std::string rowsBeginningWith(const std::string& prefix) {
  std::string rows;
  for (const Command& command : commands())
    if (std::string_view(command.name).starts_with(prefix))
      rows += row(command.name + (" " + helpOf(command.syntax)), command.about);
  return rows;
}

}  // namespace

std::string usage() {
  std::string out = "clusterkit [OPTIONS] COMMAND [ARGUMENTS]\nclusterkit --version\n\n";
  out +=
      row("--address HOST:PORT", "the node to ask, with https:// over TLS; else CLUSTERKIT_ADDRESS, else " +
                                     std::string(kDefaultAddress));
  out += row("--json", "prints what the node answers");
  for (const AccessOption& option : accessOptions()) out += row(option.name + " FILE", option.about);
  out += "\n" + rowsBeginningWith("");
  out += "\nVariables do what options do:";
  for (const AccessOption& option : accessOptions()) out += std::string(" ") + option.variable;
  return out +
         ", and CLUSTERKIT_TOKEN, which has the token itself.\n"
         "With --cas, a value changes only if it has this version; 0: only if there is none.\n"
         "With --epoch N --group GROUP --partition NAME, or --lock KEY --lock-index N, it changes only while "
         "that grant or lock is held.\n"
         "Exit codes: 0 done, 1 the node refused or did not answer, or the output could not be written, "
         "2 wrong arguments. Of check: 0 all is well, 1 something is to be done, 2 nobody could be asked.\n";
}

Invocation invocationOf(const std::vector<std::string>& words) {
  const std::string two = words[0] + (words.size() > 1 ? " " + words[1] : "");
  for (const Command& command : commands())
    if (command.name == words[0] || command.name == two)
      return {command,
              argumentsOf(command, {words.begin() + (command.name == words[0] ? 1 : 2), words.end()})};
  if (std::string rows = rowsBeginningWith(words[0] + " ");
      !rows.empty() && (words.size() == 1 || words[1] == "--help")) {
    rows.pop_back();
    throw UsageError("these commands begin with '" + words[0] + "':\n" + rows);
  }
  throw UsageError("'" + two + "' is no command; see clusterkit help");
}

}  // namespace clusterkit::cli
