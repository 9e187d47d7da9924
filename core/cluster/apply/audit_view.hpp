// What an operator's command is about. Apply looks before and after the command, and tells what differs by the event
// admin_action, so that an audit misses nothing.
//
// A command takes part when there is a function beside it (apply_audit.cpp, or the header of the command):
//
//   std::optional<AuditView> auditOf(const ClusterState& state, const MyCommand& command);
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace clusterkit {

struct AuditView {
  std::string subject;  // a node, a partition, a sink, ...; empty: the cluster
  // Names and values as people read them, never a secret. Without any, the command is told whenever it is applied.
  std::vector<std::pair<std::string, std::string>> facts = {};
};

}  // namespace clusterkit
