// The guard is the process between the node and the worker. It runs no plugin code, so a plugin cannot block
// it.
#pragma once

#include <sys/types.h>

#include <cstdint>

#include "isolation/sink_launch.hpp"

namespace clusterkit::isolation {

// Raises the process's limit of open files above `files`, so that the guard notices a leak before the
// kernel's limit is reached. Returns the limit that the guard can enforce, which is at most `files`.
std::uint64_t allowFilesAbove(std::uint64_t files);

// Waits until the worker ends or exceeds a limit, or until the node ends or closes the lifeline. Then kills
// all descendants of this process, waits for them, and writes the reason to the lifeline. The calling process
// must be a subreaper.
void runGuard(pid_t node, pid_t worker, const SinkLimits& limits);

}  // namespace clusterkit::isolation
