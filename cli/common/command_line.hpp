// Parses the CLI's global options, and the environment variables that replace some of them.
#pragma once

#include <array>
#include <functional>
#include <string>
#include <vector>

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

struct Request {
  std::string address;
  http::ClientAccess access = {};  // As it was given; no file has been read yet.
  Output output = Output::Table;
  std::vector<std::string> words = {};  // The command and its arguments.
  // `address`, followed by the nodes to try in its place. It is empty if there are no others.
  std::vector<std::string> nodes = {};
  std::string clusterId = {};       // This is empty unless an option or a variable names the cluster.
  bool usesDefaultAddress = false;  // Neither an option nor a variable names a node.
  bool hasJoinedAddress = false;    // The word --address=HOST:PORT follows the command.
};

// Returns the value of an environment variable, or "" if it is not set.
using Variables = std::function<std::string(const char* name)>;
std::string variableOfProcess(const char* name);

// Separates the global options from the command's words. Throws UsageError.
Request parseCommandLine(const std::vector<std::string>& words, const Variables& variables);

// Returns how to name another node if `failure` reports that the default address does not respond, and ""
// otherwise.
std::string adviceOnAddress(const Request& request, const std::string& failure);

inline constexpr const char* kDefaultAddress = "127.0.0.1:8080";
// `clusterkit work` passes all its nodes to its commands in this variable, separated by commas.
inline constexpr const char* kWorkerNodes = "CLUSTERKIT_WORKER_NODES";
// It passes the id of their cluster in this one.
inline constexpr const char* kWorkerCluster = "CLUSTERKIT_WORKER_CLUSTER";

// An option that names a file with credentials. It must come before the command, because a later word may be
// a key or a value.
struct AccessOption {
  std::string name;
  const char* variable;
  std::string http::ClientAccess::*value;
  const char* about;
};
const std::array<AccessOption, 4>& accessOptions();
const AccessOption* accessOption(const std::string& word);  // Returns null if the word is no such option.

}  // namespace clusterkit::cli
