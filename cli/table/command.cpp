#include "cli/table/command.hpp"

namespace clusterkit::cli {

const std::vector<CommandGroup>& commandGroups() {
  static const std::vector<CommandGroup> groups = [] {
    std::vector<CommandGroup> all;
    for (const auto& some : {clusterRows(), dataRows(), adminRows()})
      all.insert(all.end(), some.begin(), some.end());
    return all;
  }();
  return groups;
}

const std::vector<Command>& commands() {
  static const std::vector<Command> rows = [] {
    std::vector<Command> all;
    for (const CommandGroup& group : commandGroups())
      all.insert(all.end(), group.commands.begin(), group.commands.end());
    return all;
  }();
  return rows;
}

}  // namespace clusterkit::cli
