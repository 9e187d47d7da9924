// The audit of operators' commands. Apply takes an AuditView before and after such a command, and reports the
// differences in the event admin_action, so that an audit misses nothing.
//
// A command is audited if this function exists for it, in apply_audit.cpp or declared in the command's
// header:
//
//   std::optional<AuditView> auditOf(const ClusterState& state, const MyCommand& command);
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace clusterkit {

struct AuditView {
  std::string subject;  // The subject is a node, a partition, a sink or the like. Empty means the cluster.
  // Human-readable names and values, which must never include a secret. If there are none before and after,
  // the command is reported whenever it is applied.
  std::vector<std::pair<std::string, std::string>> facts = {};
};

}  // namespace clusterkit
