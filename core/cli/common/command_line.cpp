#include "cli/common/command_line.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>

#include "base/command_variables.hpp"

namespace clusterkit::cli {
namespace {

constexpr const char* kDefaultAddress = "127.0.0.1:8080";

// They stand before the command: behind it a word may be a key or a value.
struct AccessOption {
  std::string name;
  const char* variable;
  std::string http::ClientAccess::*value;
  const char* about;
};
const std::array<AccessOption, 4>& accessOptions() {
  static const std::array<AccessOption, 4> all = {{
      {"--token-file", variables::kTokenFile, &http::ClientAccess::tokenFile,
       "the token that says who asks; else that of `clusterkit login`"},
      {"--authorities", variables::kAuthorities, &http::ClientAccess::authorities,
       "who may sign the nodes' certificates (PEM); else the system's authorities"},
      {"--certificate", variables::kCertificate, &http::ClientAccess::certificate,
       "your certificate, for nodes that want one (PEM)"},
      {"--key", variables::kKey, &http::ClientAccess::key, "its key (PEM)"},
  }};
  return all;
}

const AccessOption* accessOption(const std::string& word) {
  const auto& all = accessOptions();
  const auto found =
      std::find_if(all.begin(), all.end(), [&](const auto& option) { return option.name == word; });
  return found != all.end() ? &*found : nullptr;
}

// What no option has said. A token in a variable of its own comes before one in a file.
void addVariables(Request& request, const Variables& variables) {
  if (request.address.empty()) request.address = variables(variables::kAddress);
  if (request.address.empty()) request.address = kDefaultAddress;
  if (request.access.tokenFile.empty()) request.access.token = variables(variables::kToken);
  for (const AccessOption& option : accessOptions()) {
    const bool isGiven = !(request.access.*option.value).empty() ||
                         (option.value == &http::ClientAccess::tokenFile && !request.access.token.empty());
    if (!isGiven) request.access.*option.value = variables(option.variable);
  }
}

std::string row(std::string left, const std::string& about) {
  left.resize(std::max<std::size_t>(left.size() + 2, 52), ' ');
  return "  " + left + about + "\n";
}

}  // namespace

std::string variableOfProcess(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : "";
}

Request parseCommandLine(const std::vector<std::string>& words, const Variables& variables) {
  Request request;
  for (auto word = words.begin(); word != words.end(); ++word) {
    const auto next = [&](const std::string& what) {
      const std::string option = *word;
      if (++word == words.end() || word->empty()) throw UsageError(option + " needs " + what);
      return *word;
    };
    if (*word == "--" && !request.words.empty()) {  // behind it stands another program's command line
      request.words.insert(request.words.end(), word, words.end());
      break;
    }
    const AccessOption* option = request.words.empty() ? accessOption(*word) : nullptr;
    if (*word == "--json")
      request.output = Output::Json;
    else if (*word == "--address")
      request.address = next("HOST:PORT");
    else if (option != nullptr)
      request.access.*option->value = next("FILE");
    else if (word->starts_with("--") && *word != "--help" && *word != "--version" && request.words.empty())
      throw UsageError("'" + *word + "' is no option");
    else
      request.words.push_back(*word);
  }
  addVariables(request, variables);
  return request;
}

std::string usage() {
  std::string out = "clusterkit [OPTIONS] COMMAND [ARGUMENTS]\nclusterkit --version\n\n";
  out +=
      row("--address HOST:PORT", "the node to ask, with https:// over TLS; else CLUSTERKIT_ADDRESS, else " +
                                     std::string(kDefaultAddress));
  out += row("--json", "prints what the node answers");
  for (const AccessOption& option : accessOptions()) out += row(option.name + " FILE", option.about);
  out += "\n";
  for (const Command& command : commands()) out += row(command.name + " " + command.arguments, command.about);
  out += "\nVariables do what options do:";
  for (const AccessOption& option : accessOptions()) out += std::string(" ") + option.variable;
  return out +
         ", and CLUSTERKIT_TOKEN, which has the token itself.\n"
         "With --cas, a value changes only if it has this version; 0: only if there is none.\n"
         "Exit codes: 0 done, 1 the node refused or did not answer, or the output could not be written, "
         "2 wrong arguments. Of check: 0 all is well, 1 something is to be done, 2 nobody could be asked.\n";
}

std::string hintFor(const Command& command, const std::vector<std::string>& arguments) {
  for (const std::string& word : arguments)
    if (accessOption(word) != nullptr)
      return word + " stands before the command: clusterkit " + word + " FILE " + command.name;
  return "usage: clusterkit " + command.name + " " + command.arguments;
}

}  // namespace clusterkit::cli
