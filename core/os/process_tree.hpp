// Lists processes from /proc. The calls block.
#pragma once

#include <sys/types.h>

#include <set>
#include <vector>

namespace clusterkit {

// Returns 0 if the process is gone or has no parent.
pid_t parentOf(pid_t process);

// Returns an empty list if /proc cannot be read.
std::vector<pid_t> allProcesses();

// Returns the children of this process, including adopted ones. If `sessions` is not empty, it returns only
// those in one of these sessions.
std::vector<pid_t> children(const std::set<pid_t>& sessions = {});

// Returns `roots` and all their descendants. Parents come before their children.
std::vector<pid_t> withDescendants(std::vector<pid_t> roots);

}  // namespace clusterkit
