#include "daemon/command_line.hpp"

#include <Poco/Util/Option.h>
#include <Poco/Util/OptionException.h>
#include <Poco/Util/OptionProcessor.h>
#include <Poco/Util/OptionSet.h>

#include <algorithm>
#include <string_view>

#include "options/section.hpp"

namespace clusterkit {
namespace {

using Poco::Util::Option;
using Action = CommandLine::Action;

struct Flag {
  const char *letter, *name, *argument, *help;
  bool repeatable = false;
};

// In the order of the help text, from which the manual page and the completion of shells are made.
constexpr Flag kFlags[] = {
    {"c", "config", "FILE", "a configuration file (INI or XML) or a directory of them; repeatable", true},
    {"s", "set", "KEY=VALUE", "set one key, for example node.id=node-1; repeatable", true},
    {"", "plugin-path", "DIR", "a directory to search for plugins first; repeatable", true},
    {"", "check-config", "", "check the configuration and the plugins, and exit"},
    {"", "print-config", "", "print every key's value and origin, without secrets, and exit"},
    {"", "reload", "SOCKET", "reload the node that has this CLUSTERKITD_RELOAD_SOCKET, and wait"},
    {"", "list-plugins", "", "list the available plugins, and why any are refused"},
    {"", "json", "", "with --list-plugins or --print-config: as JSON"},
    {"", "plugin-help", "KIND.ID", "print a commented sample section, for example for consensus.raft"},
    {"", "version", "", "print the version"},
    {"h", "help", "", "print this text"},
};

Poco::Util::OptionSet options() {
  Poco::Util::OptionSet set;
  for (const Flag& flag : kFlags) {
    Option option(flag.name, flag.letter);
    if (*flag.argument != '\0') option.argument(flag.argument);
    set.addOption(option.repeatable(flag.repeatable));
  }
  return set;
}

void take(CommandLine& out, const std::string& name, const std::string& value) {
  if (name == "config")
    out.config.push_back(std::filesystem::absolute(value));
  else if (name == "set")
    out.assignments.push_back(value);
  else if (name == "plugin-path")
    out.pluginPath.push_back(std::filesystem::absolute(value));
  else if (name == "json")
    out.json = true;
  else if (name == "check-config")
    out.action = Action::CheckConfig;
  else if (name == "print-config")
    out.action = Action::PrintConfig;
  else if (name == "list-plugins")
    out.action = Action::ListPlugins;
  else if (name == "version")
    out.action = Action::Version;
  else if (name == "help")
    out.action = Action::Help;
  else if (name == "plugin-help") {
    out.action = Action::PluginHelp;
    out.pluginHelp = value;
  } else if (name == "reload") {
    out.action = Action::Reload;
    out.reloadSocket = value;
  }
}

}  // namespace

CommandLine parseCommandLine(int argc, const char* const* argv) {
  const Poco::Util::OptionSet known = options();
  Poco::Util::OptionProcessor processor(known);
  processor.setUnixStyle(true);
  CommandLine out;
  // Help overrides every other word, and is never the value of an option.
  const auto asksForHelp = [](std::string_view word) {
    return word == "--help" || word == "-h" || word == "-help";
  };
  if (argc > 1 && std::any_of(argv + 1, argv + argc, asksForHelp)) out.action = Action::Help;
  for (int i = 1; i < argc && out.action != Action::Help; ++i) {
    const std::string argument = argv[i];
    try {
      std::string name,
          value;  // an option whose value is the next argument comes out once that was processed
      if (!processor.process(argument, name, value))
        throw ConfigError("'" + argument + "' is not an option; see --help");
      if (!name.empty()) take(out, name, value);
    } catch (const Poco::Util::OptionException& error) {
      throw ConfigError("'" + argument + "': " + error.displayText() + "; see --help");
    }
  }
  try {
    processor.checkRequired();
  } catch (const Poco::Util::OptionException& error) {
    throw ConfigError(error.displayText() + "; see --help");
  }
  return out;
}

std::string usage() {
  std::string out =
      "clusterkitd --config FILE [options]\n"
      "\n"
      "Runs one node of a ClusterKit cluster, which assigns partitions, tracks services and calls your "
      "hooks.\n"
      "The clusterkit command inspects and operates the cluster.\n"
      "\n"
      "Start a cluster:\n"
      "$ clusterkitd --set node.id=node-1 --set http.listen=127.0.0.1:8080\n"
      "Join it with a second node, and likewise with a third:\n"
      "$ clusterkitd --set node.id=node-2 --set http.listen=127.0.0.1:8081 --set "
      "cluster.seeds=127.0.0.1:8080\n"
      "\n"
      "Each key can also be set by an environment variable: CLUSTERKIT_NODE_ID for node.id. Then no file is "
      "needed.\n"
      "\n";
  for (const Flag& flag : kFlags) {
    std::string line = *flag.letter != '\0' ? std::string("  -") + flag.letter + ", " : "      ";
    line += std::string("--") + flag.name + " " + flag.argument;
    line.resize(29, ' ');
    out += line + flag.help + "\n";
  }
  return out +
         "\n"
         "Exit codes: 0 clean stop, 2 bad configuration, 3 a plugin was refused or failed, 4 the store is "
         "damaged or refuses, 5 a broken invariant, 6 the address is in use or not available.\n";
}

}  // namespace clusterkit
