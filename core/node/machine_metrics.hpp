// Metrics about the process and its machine.
#pragma once

#include <filesystem>
#include <optional>
#include <vector>

#include "facade/cluster.hpp"

namespace clusterkit {

// Returns the current version, clock, CPU time, memory and file descriptors, together with the given figures.
// The disk metrics are left out if `disk` is empty. It may be called on any thread, and never waits for a
// disk.
std::vector<MetricFamily> machineMetrics(const std::optional<std::filesystem::space_info>& disk,
                                         std::uint64_t droppedLogLines);

}  // namespace clusterkit
