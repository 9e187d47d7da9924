// The processes below this one, as /proc lists them.
#pragma once

#include <sys/types.h>

#include <vector>

namespace clusterkit::cli {

// Parents come before their children. A process that has begun a session of its own (setsid) is left out with its children.
std::vector<pid_t> descendantsInSession();

}  // namespace clusterkit::cli
