#include "cli/help.hpp"

#include <algorithm>
#include <cctype>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "base/version.hpp"
#include "cli/common/command_line.hpp"
#include "cli/invocation.hpp"
#include "cli/table/aliases.hpp"
#include "cli/table/overview.hpp"

namespace clusterkit::cli {
namespace {

constexpr std::size_t kHelpColumns = 80, kTitleColumns = 12, kFlagColumns = 26, kFullRowColumns = 52;
constexpr const char* kFirstLine = "clusterkit [OPTIONS] COMMAND [ARGUMENTS]";

std::string padded(std::string text, std::size_t columns) {
  text.resize(std::max(text.size() + 2, columns), ' ');
  return text;
}

// Prints `head`, and then the items in as many lines as they need, each indented by `indent` columns.
void printWrapped(Printer& out, Span head, std::size_t indent, const std::vector<std::string>& items) {
  if (head.text.size() > indent) {
    out.line({std::string(head.text, 0, head.text.find_last_not_of(' ') + 1), head.tone});
    head = std::string(indent, ' ');
  }
  std::string line;
  for (const std::string& item : items) {
    if (!line.empty() && indent + line.size() + 1 + item.size() > kHelpColumns)
      out.spans({std::exchange(head, std::string(indent, ' ')), std::exchange(line, {})});
    line.append(line.empty() ? "" : " ").append(item);
  }
  out.spans({head, line});
}

void printParagraph(Printer& out, const std::string& text) {
  printWrapped(out, {}, 0, splitTrimmed(text, ' '));
}

void printGroup(Printer& out, const CommandGroup& group) {
  std::string title = group.title;
  for (const OverviewRow& row : overviewOf(group)) {
    const std::string head = padded(std::exchange(title, {}), kTitleColumns) + row.word;
    const std::string text =
        row.summary + (row.subcommands.empty() ? "" : " (" + joined(row.subcommands) + ")");
    printWrapped(out, {padded(head, kFlagColumns), Tone::Strong}, kFlagColumns, splitTrimmed(text, ' '));
  }
}

void printOverview(Printer& out) {
  out.line(kFirstLine);
  out.line();
  for (const CommandGroup& group : commandGroups()) printGroup(out, group);
  out.line();
  out.spans({{padded("Options", kTitleColumns), Tone::Strong},
             "--address HOST:PORT,...  --json  --token-file FILE  --version"});
  out.spans({{padded("More", kTitleColumns), Tone::Strong},
             "clusterkit help COMMAND (flags, an example)  clusterkit help --all"});
}

// Returns each flag as it is typed, with its meaning.
std::vector<std::pair<std::string, std::string>> flagRowsOf(const Command& command) {
  std::vector<std::pair<std::string, std::string>> rows;
  for (const std::string& usage : Arguments::flagsOf(command.syntax)) {
    const std::string name = usage.substr(0, usage.find(' '));
    const auto flag =
        std::ranges::find_if(command.flags, [&name](const Flag& one) { return one.name == name; });
    const char* usual = name == "--watch" ? "refreshes the output every second" : "";
    rows.emplace_back(usage, flag != command.flags.end() ? flag->meaning : usual);
  }
  return rows;
}

std::string usageOf(const Command& command) {
  return std::string(trimmed(command.name + (" " + helpOf(command.syntax))));
}

// The manual page and the shell completion parse this output: an indented line is an option, a command, or a
// flag of that command.
void printAll(Printer& out) {
  const auto row = [&out](const std::string& left, const std::string& about) {
    out.line("  " + padded(left, kFullRowColumns) + about);
  };
  out.line(kFirstLine);
  out.line("clusterkit --version");
  out.line();
  row("--address HOST:PORT", std::string("the node to connect to (https:// for TLS); of a comma-separated "
                                         "list, the first that is ready; default: CLUSTERKIT_ADDRESS, or ") +
                                 kDefaultAddress);
  row("--cluster-id ID",
      "uses only nodes of this cluster, or with 'any' follows a replaced one; default: "
      "CLUSTERKIT_CLUSTER_ID, or the first cluster that responds");
  row("--json", "prints the node's JSON response");
  std::string variables = "Environment variables that replace options:";
  for (const AccessOption& option : accessOptions()) {
    row(option.name + " FILE", option.about);
    variables.append(" ").append(option.variable);
  }
  out.line();
  for (const Command& command : commands()) {
    row(usageOf(command), command.about);
    for (const auto& [usage, meaning] : flagRowsOf(command)) row("    " + usage, meaning);
  }
  row("help [COMMAND] [--all]",
      "lists all commands, or shows the flags and an example of one; --all prints this text");
  row("version", "prints the version of the CLI");
  out.line();
  out.line(variables + ", and CLUSTERKIT_TOKEN, which holds the token itself.");
  out.line(
      "Messages name pages of the manual, such as docs/operate/manage.md. They are installed in "
      "share/doc/clusterkit.");
  out.line("A terminal gets tables and colors; NO_COLOR disables the colors. Scripts should use --json.");
  out.line(
      "Exit codes: 0 success, 1 the node refused or did not respond, or the output could not be written, 2 "
      "invalid arguments. For check: 0 healthy, 1 problems found, 2 no node could be reached.");
}

void printBelow(Printer& out, const std::string& word) {
  for (const Command* command : commandsBelow(word))
    printWrapped(out, {"  " + padded(command->name, kFlagColumns - 2), Tone::Strong}, kFlagColumns,
                 splitTrimmed(command->about, ' '));
}

void printCommand(Printer& out, const Command& command) {
  out.line({"clusterkit " + usageOf(command), Tone::Strong});
  out.line();
  std::string about = command.about;
  about[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(about[0])));
  printParagraph(out, std::string(trimmed(about + (about.ends_with('?') ? " " : ". ") + command.more)));
  const auto flags = flagRowsOf(command);
  if (!flags.empty() || !commandsBelow(command.name).empty()) out.line();
  for (const auto& [usage, meaning] : flags)
    printWrapped(out, {"  " + padded(usage, kFlagColumns - 2), Tone::Strong}, kFlagColumns,
                 splitTrimmed(meaning, ' '));
  printBelow(out, command.name);
  out.line();
  out.line("Example:");
  out.line("  " + std::string(trimmed(std::string("clusterkit ") + command.name + " " + command.example)));
  std::vector<std::string> others;
  for (const Alias& alias : otherNames())
    if (alias.ours == command.name) others.emplace_back(alias.typed);
  if (others.empty()) return;
  out.line();
  printParagraph(out, "Other names: " + joined(others));
}

void printFamily(Printer& out, const std::string& word) {
  out.line("These commands begin with '" + word + "'; run clusterkit help COMMAND for details:");
  out.line();
  printBelow(out, word);
}

void printTopic(Printer& out, const std::vector<std::string>& topic) {
  if (topic.empty() || topic[0] == "help" || topic[0] == "version" || isHelp(topic[0]))
    return printOverview(out);
  if (topic[0] == "--all") return printAll(out);
  if (const Command* command = commandNamedBy(topic).command) return printCommand(out, *command);
  if (topic.size() > 1 || commandsBelow(topic[0]).empty()) refuseCommand(topic);
  printFamily(out, topic[0]);
}

// Returns how to pass the word that asks for help as data, if it is in the place of a value. Returns "" for
// any other line.
std::string adviceOnValue(const Named& named, const HelpRequest& request) try {
  if (!request.flag.empty())
    return "Nothing was done. To pass this value, type: " + request.flag + "=" + request.word;
  const Command& command = *named.command;
  if (std::string_view(command.name) != "kv put" || named.rest.size() < 2) return {};
  const Arguments data(command.name, command.syntax, command.words, named.rest);
  std::string advice = "Nothing was written. To write this, type: clusterkit kv put";
  for (const auto& [flag, value] : data.inOrder())
    if (!flag.empty()) advice += " " + flag + (value.empty() ? "" : " " + value);
  advice += " --";
  for (const std::string& word : data.words()) advice += " " + word;
  return advice;
} catch (const UsageError&) {
  return {};
}

}  // namespace

std::optional<int> printHelpFor(const std::vector<std::string>& words, Printer& out, Printer& error) {
  if (words.empty() || words[0] == "help" || isHelp(words[0])) {
    printTopic(out, {words.begin() + (words.empty() ? 0 : 1), words.end()});
    return words.empty() ? 2 : 0;
  }
  if (words[0] == "--version" || words[0] == "version") {
    out.line(std::string("clusterkit ").append(kVersion));
    return 0;
  }
  const Named named = commandNamedBy(words);
  if (named.command == nullptr) {
    const bool asked = words.size() > 1 && (words[1] == "help" || isHelp(words[1]));
    if (commandsBelow(words[0]).empty() || (words.size() > 1 && !asked)) return std::nullopt;
    printFamily(asked ? out : error, words[0]);
    return asked ? 0 : 2;
  }
  const auto request = Arguments::findHelp(named.command->syntax, named.rest);
  if (!request) return std::nullopt;
  printCommand(out, *named.command);
  // A script that has meant the word as data must not take the help for a success.
  const std::string advice = adviceOnValue(named, *request);
  if (advice.empty()) return 0;
  out.flush();
  error.line();
  error.line({advice, Tone::Warning});
  return 2;
}

}  // namespace clusterkit::cli
