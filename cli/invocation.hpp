// The command that some words name, with its arguments.
#pragma once

#include <string>
#include <vector>

#include "cli/common/command_line.hpp"
#include "cli/table/command.hpp"

namespace clusterkit::cli {

struct Invocation {
  const Command& command;
  Arguments arguments;
};

struct Named {
  const Command* command = nullptr;  // null: the words name none
  std::vector<std::string> rest = {};
};
// Habits count, and so does the longest name. `words` is not empty.
Named commandNamedBy(const std::vector<std::string>& words);
// Those whose names begin with this word and have a second one.
std::vector<const Command*> commandsBelow(const std::string& word);
// Throws UsageError with the nearest command.
[[noreturn]] void refuseCommand(const std::vector<std::string>& words);

// `words` is not empty. Throws UsageError.
Invocation invocationOf(const std::vector<std::string>& words);

// Parses like parseCommandLine, and also accepts --address=HOST:PORT after the command, unless the command takes that
// word as a key or a value. Throws UsageError.
Request requestOf(std::vector<std::string> words, const Variables& variables);

}  // namespace clusterkit::cli
