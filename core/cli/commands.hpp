// The table of all commands, and what is made from it: the help text, and the command that some words name.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

using CommandBody = void(const Session& session, const Arguments& arguments);

enum class Asks : std::uint8_t { Node, Nobody };

struct Command {
  const char* name;    // one word or two
  const char* syntax;  // "KEY [VALUE] [--cas VERSION]"
  const char* about;   // one line
  CommandBody* run;
  Words words = Words::Any;
  Asks asks = Asks::Node;  // Nobody: what it needs to ask, such as a token, is not looked at
};

std::span<const Command> commands();
std::string usage();

struct Invocation {
  const Command& command;
  Arguments arguments;
};
// `words` is not empty. The first command that fits counts. Throws UsageError.
Invocation invocationOf(const std::vector<std::string>& words);

}  // namespace clusterkit::cli
