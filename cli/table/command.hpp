// The table of all commands.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

using CommandBody = void(const Session& session, const Arguments& arguments);

enum class Asks : std::uint8_t { Node, Nobody };

struct Flag {
  const char *name, *meaning;
};

struct Command {
  const char* name;     // one word or two
  const char* syntax;   // "KEY [VALUE] [--cas VERSION]"
  const char* about;    // one line
  const char* example;  // what follows the name, as a shell reads it
  CommandBody* run;
  std::vector<Flag> flags = {};  // each flag of the syntax, but --watch
  Words words = Words::Any;
  Asks asks = Asks::Node;  // Nobody: what it needs to ask, such as a token, is not looked at
  const char* more = "";   // a paragraph for `help COMMAND`
};

struct CommandGroup {
  const char* title;
  std::vector<Command> commands;
};

std::vector<CommandGroup> clusterRows();
std::vector<CommandGroup> dataRows();
std::vector<CommandGroup> adminRows();

const std::vector<CommandGroup>& commandGroups();
const std::vector<Command>& commands();  // of all groups

}  // namespace clusterkit::cli
