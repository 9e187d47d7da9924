// The token of whoever may read this node's data folder. It is made at each start, may do everything at this node, and
// ends with the run: so an operator replaces a lost administration token. [ctl]
#pragma once

#include <filesystem>
#include <string>

#include "cluster/model/node.hpp"

namespace clusterkit {

inline constexpr const char* kOperatorTokenFile = "operator.token";  // in the data folder, mode 0600

struct OperatorToken {
  std::string name;        // "operator~node-1"
  std::string secretHash;  // the secret itself is only in the file
};

// Replaces the file of an earlier run. Throws std::system_error when it cannot be written.
OperatorToken writeOperatorToken(const std::filesystem::path& folder, const NodeId& node);

}  // namespace clusterkit
