// The words behind `clusterkit`, and the variables that stand for some of them.
#pragma once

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
};

// The value of a variable; empty when there is none.
using Variables = std::function<std::string(const char* name)>;
std::string variableOfProcess(const char* name);

// Throws UsageError.
Request parseCommandLine(const std::vector<std::string>& words, const Variables& variables);

std::string usage();
// For a command with too few or too many arguments.
std::string hintFor(const Command& command, const std::vector<std::string>& arguments);

}  // namespace clusterkit::cli
