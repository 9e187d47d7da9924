// The words behind `clusterkit`, and the variables that stand for some of them.
#pragma once

#include <array>
#include <functional>
#include <string>
#include <vector>

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

struct Request {
  std::string address;
  http::ClientAccess access = {};  // as it was given; no file has been looked at
  Output output = Output::Table;
  std::vector<std::string> words = {};  // the command and its arguments
  std::vector<std::string> nodes = {};  // `address`, then those that may take its place; empty: none may
};

// The value of a variable; empty when there is none.
using Variables = std::function<std::string(const char* name)>;
std::string variableOfProcess(const char* name);

// Throws UsageError.
Request parseCommandLine(const std::vector<std::string>& words, const Variables& variables);

inline constexpr const char* kDefaultAddress = "127.0.0.1:8080";
// `clusterkit work` gives its commands all its nodes in this variable, with commas between them.
inline constexpr const char* kWorkerNodes = "CLUSTERKIT_WORKER_NODES";

// They stand before the command: behind it a word may be a key or a value.
struct AccessOption {
  std::string name;
  const char* variable;
  std::string http::ClientAccess::*value;
  const char* about;
};
const std::array<AccessOption, 4>& accessOptions();
const AccessOption* accessOption(const std::string& word);  // null when the word is none

}  // namespace clusterkit::cli
