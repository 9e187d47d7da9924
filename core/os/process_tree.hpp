// The processes below this one, as /proc lists them.
#pragma once

#include <sys/types.h>

#include <set>
#include <vector>

namespace clusterkit {

// None if /proc cannot be read.
std::vector<pid_t> allProcesses();

// The children of this process, also those that it has adopted; if `sessions` are given, only those in one of them.
std::vector<pid_t> children(const std::set<pid_t>& sessions = {});

// `roots` and all processes below them. Parents come before their children.
std::vector<pid_t> withDescendants(std::vector<pid_t> roots);

}  // namespace clusterkit
