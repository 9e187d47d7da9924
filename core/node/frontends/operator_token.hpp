// The operator token authenticates anyone who can read the node's data directory. It is created at each
// start, has all permissions on this node, and expires when the node stops. An operator uses it to replace a
// lost administration token.
#pragma once

#include <filesystem>
#include <string>

#include "cluster/model/node.hpp"

namespace clusterkit {

// This file lies in the data directory, with mode 0600.
inline constexpr const char* kOperatorTokenFile = "operator.token";

struct OperatorToken {
  // An example is "operator~node-1".
  std::string name;
  // The secret itself is only in the file.
  std::string secretHash;
};

// Creates a token, and replaces the file of an earlier run. It blocks, and throws std::system_error if the
// file cannot be written.
OperatorToken writeOperatorToken(const std::filesystem::path& directory, const NodeId& node);

}  // namespace clusterkit
