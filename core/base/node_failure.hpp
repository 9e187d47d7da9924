#pragma once

#include <stdexcept>
#include <string>

namespace clusterkit {

// Why a node could not start or had to end; the codes are those of the daemon.
struct NodeFailure : std::runtime_error {
  NodeFailure(int code, const std::string& text) : std::runtime_error(text), exitCode(code) {}
  int exitCode;
};

}  // namespace clusterkit
