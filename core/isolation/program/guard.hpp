// The process between the node and the worker. It runs no code of the plugin, so nothing keeps it from its work.
#pragma once

#include <sys/types.h>

#include <cstdint>

#include "isolation/sink_launch.hpp"

namespace clusterkit::isolation {

// Raises the system's limit of descriptors, so that a leak meets the guard first. Returns the limit that the guard can
// keep: `files`, or less.
std::uint64_t allowFilesAbove(std::uint64_t files);

// Waits until the worker ends or passes a limit, or the node ends or closes the lifeline. Then kills all processes below
// this one, waits for them, and writes the reason to the lifeline. The caller is a subreaper.
void runGuard(pid_t node, pid_t worker, const SinkLimits& limits);

}  // namespace clusterkit::isolation
