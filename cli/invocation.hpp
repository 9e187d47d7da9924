// Finds the command that a command line names, and parses its arguments.
#pragma once

#include <string>
#include <vector>

#include "cli/table/command.hpp"

namespace clusterkit::cli {

struct Invocation {
  const Command& command;
  Arguments arguments;
};

struct Named {
  const Command* command = nullptr;  // It is null if the words name no command.
  // The words after the command's name.
  std::vector<std::string> rest = {};
};
// Finds the command, also by an alias. The longest matching name wins. `words` must not be empty.
Named commandNamedBy(const std::vector<std::string>& words);
// Returns the commands whose names consist of this word and a second one.
std::vector<const Command*> commandsBelow(const std::string& word);
// Throws a UsageError that suggests the most similar command.
[[noreturn]] void refuseCommand(const std::vector<std::string>& words);

// Finds the command and parses its arguments. `words` must not be empty. Throws UsageError.
Invocation invocationOf(const std::vector<std::string>& words);

}  // namespace clusterkit::cli
