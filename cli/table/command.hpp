// The table of all commands.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// Runs a command. It reports a failure by throwing; main() turns that into the exit code.
using CommandBody = void(const Session& session, const Arguments& arguments);

// Says whether a command contacts a node.
enum class Asks : std::uint8_t { Node, Nobody };

struct Flag {
  const char *name, *meaning;
};

struct Command {
  const char* name;     // One or two words.
  const char* syntax;   // For example, "KEY [VALUE] [--cas VERSION]".
  const char* about;    // A summary of one line.
  const char* example;  // What follows the name in an example, as a shell reads it.
  CommandBody* run;
  std::vector<Flag> flags = {};  // Explains each flag of the syntax, except --watch.
  Words words = Words::Any;
  Asks asks = Asks::Node;  // With Nobody, credentials such as the token are not read.
  const char* more = "";   // An extra paragraph for `help COMMAND`.
};

struct CommandGroup {
  const char* title;
  std::vector<Command> commands;
};

std::vector<CommandGroup> clusterRows();
std::vector<CommandGroup> dataRows();
std::vector<CommandGroup> adminRows();

// Returns the groups in the order of the help text.
const std::vector<CommandGroup>& commandGroups();
const std::vector<Command>& commands();  // Returns the commands of all groups.

}  // namespace clusterkit::cli
