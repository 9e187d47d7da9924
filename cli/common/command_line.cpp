#include "cli/common/command_line.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>

#include "base/blanks.hpp"
#include "base/command_variables.hpp"
#include "base/text.hpp"
#include "cli/arguments/foreign_flags.hpp"

namespace clusterkit::cli {

const std::array<AccessOption, 4>& accessOptions() {
  static const std::array<AccessOption, 4> all = {{
      {"--token-file", variables::kTokenFile, &http::ClientAccess::tokenFile,
       "file with your token; default: the token saved by `clusterkit login`"},
      {"--authorities", variables::kAuthorities, &http::ClientAccess::authorities,
       "CA certificates (PEM) that verify the nodes; default: the system's CAs"},
      {"--certificate", variables::kCertificate, &http::ClientAccess::certificate,
       "client certificate (PEM), for nodes that require one"},
      {"--key", variables::kKey, &http::ClientAccess::key, "private key (PEM) of the client certificate"},
  }};
  return all;
}

const AccessOption* accessOption(const std::string& word) {
  const auto& all = accessOptions();
  const auto found =
      std::find_if(all.begin(), all.end(), [&](const auto& option) { return option.name == word; });
  return found != all.end() ? &*found : nullptr;
}

namespace {

// Returns the list of a worker's nodes, beginning with `address`. If the address is not in the list, the
// result is empty, because a script that has set it may mean another cluster.
std::vector<std::string> nodesFrom(const std::string& address, const std::string& list) {
  std::vector<std::string> nodes = splitTrimmed(list, ',');
  const auto first = std::ranges::find(nodes, address);
  if (address.empty() || first == nodes.end() || nodes.size() == 1) return {};
  std::rotate(nodes.begin(), first, nodes.end());
  for (const std::string& node : nodes)
    if (!http::isAddress(node))
      throw UsageError(std::string(kWorkerNodes) + " has " + inQuotes(node) +
                       ": expected comma-separated addresses such as 127.0.0.1:8080");
  return nodes;
}

// Splits a list such as "a:1,b:1" into `nodes`; `address` becomes the first of them.
void splitAddresses(Request& request) {
  request.address = std::string(withoutOuterBlanks(request.address));
  if (request.address.find(',') == std::string::npos) return;
  for (const std::string& node : splitWithoutBlanks(request.address, ',')) {
    if (node.empty())
      throw UsageError("an address is empty: expected comma-separated addresses such as 127.0.0.1:8080");
    request.nodes.push_back(node);
  }
  request.address = request.nodes.front();
}

[[noreturn]] void refuseOption(const std::string& word) {
  std::vector<std::string> all{"--address", "--cluster-id", "--json", "--help", "--version"};
  for (const AccessOption& option : accessOptions()) all.push_back(option.name);
  // The text after '=' may be a secret.
  const std::string name = word.substr(0, word.find('=')), meant = flagMeantBy(name, all);
  if (meant == name) throw UsageError(name + " takes no '='");
  throw UsageError("'" + name + "' is not an option" +
                   (meant.empty() ? "" : ": did you mean " + meant + "?"));
}

bool takesValue(const std::string& word, bool isBeforeCommand) {
  if (word == "--address") return true;
  return isBeforeCommand && (word == "--cluster-id" || word == "--config" || word == "--plugin-path" ||
                             accessOption(word) != nullptr);
}

// Fills in from the environment what no option has set. CLUSTERKIT_TOKEN has priority over
// CLUSTERKIT_TOKEN_FILE.
void addVariables(Request& request, const Variables& variables) {
  if (request.address.empty()) {
    request.address = variables(variables::kAddress);
    request.nodes = nodesFrom(request.address, variables(kWorkerNodes));
  }
  request.usesDefaultAddress = request.address.empty();
  if (request.usesDefaultAddress) request.address = kDefaultAddress;
  splitAddresses(request);
  if (request.clusterId.empty()) request.clusterId = variables(variables::kClusterId);
  if (request.clusterId.empty() &&
      std::ranges::count(splitTrimmed(variables(kWorkerNodes), ','), request.address) > 0)
    request.clusterId = variables(kWorkerCluster);
  if (request.access.tokenFile.empty()) request.access.token = variables(variables::kToken);
  for (const AccessOption& option : accessOptions()) {
    const bool isGiven = !(request.access.*option.value).empty() ||
                         (option.value == &http::ClientAccess::tokenFile && !request.access.token.empty());
    if (!isGiven) request.access.*option.value = variables(option.variable);
  }
}

}  // namespace

std::string variableOfProcess(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : "";
}

Request parseCommandLine(const std::vector<std::string>& words, const Variables& variables) {
  Request request;
  // The commands on a data directory also accept these options before their name.
  std::vector<std::string> ofNode;
  for (auto word = words.begin(); word != words.end(); ++word) {
    const auto next = [&](const std::string& what) {
      const std::string option = *word;
      if (++word == words.end() || word->empty()) throw UsageError(option + " needs " + what);
      return *word;
    };
    // Another program's command line follows "--".
    if (*word == "--" && !request.words.empty()) {
      request.words.insert(request.words.end(), word, words.end());
      break;
    }
    // Help takes effect even in the place of an option's value.
    if (takesValue(*word, request.words.empty()) && word + 1 != words.end() && isHelp(word[1])) continue;
    const AccessOption* option = request.words.empty() ? accessOption(*word) : nullptr;
    const bool isJoinedAddress = word->starts_with("--address=") && !word->ends_with('=');
    request.hasJoinedAddress |= isJoinedAddress && !request.words.empty();
    if (*word == "--json")
      request.output = Output::Json;
    else if (*word == "--address")
      request.address = next("HOST:PORT");
    else if (isJoinedAddress)
      request.address = word->substr(word->find('=') + 1);
    else if (request.words.empty() && *word == "--cluster-id")
      request.clusterId = next("ID");
    else if (option != nullptr)
      request.access.*option->value = next("FILE");
    else if (request.words.empty() && (*word == "--config" || *word == "--plugin-path"))
      ofNode.insert(ofNode.end(), {*word, next("a path")});
    else if (word->starts_with('-') && !isHelp(*word) && *word != "--version" && request.words.empty())
      refuseOption(*word);
    else
      request.words.push_back(*word);
  }
  const std::string command = request.words.empty() ? "" : request.words[0];
  if (!ofNode.empty() && command != "store" && command != "recover" && command != "snapshot")
    throw UsageError("'" + ofNode[0] + "' is not an option");
  request.words.insert(request.words.end(), ofNode.begin(), ofNode.end());
  addVariables(request, variables);
  return request;
}

std::string adviceOnAddress(const Request& request, const std::string& failure) {
  // Commands wrap the HTTP client's error in exceptions of their own, which keep only its text.
  if (!request.usesDefaultAddress || failure.find(request.address + " does not respond") == std::string::npos)
    return "";
  return request.address +
         " is the default address; if the node listens elsewhere, pass --address HOST:PORT " + "or set " +
         variables::kAddress;
}

}  // namespace clusterkit::cli
