#pragma once

#include <stdexcept>
#include <string>

namespace clusterkit {

// The reason why a node could not start or had to stop. `exitCode` is one of the daemon's, in exit_code.hpp.
struct NodeFailure : std::runtime_error {
  NodeFailure(int code, const std::string& text) : std::runtime_error(text), exitCode(code) {}
  int exitCode;
};

}  // namespace clusterkit
