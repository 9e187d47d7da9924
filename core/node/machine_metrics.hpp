// What this process takes of its machine, and what the machine has left for it. Read when it is asked for: nothing here
// waits for a disk.
#pragma once

#include <filesystem>
#include <optional>
#include <vector>

#include "facade/cluster.hpp"

namespace clusterkit {

std::vector<MetricFamily> machineMetrics(const std::optional<std::filesystem::space_info>& disk,
                                         std::uint64_t droppedLogLines);

}  // namespace clusterkit
