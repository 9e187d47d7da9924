// Measures the disk that holds a node's data, so that requests can report its size and free space without a
// system call that may hang with the disk.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>

#include "runtime/event_loop.hpp"

namespace clusterkit {

// Returns the latest measurement, or nothing if that measurement failed. It may be called on any thread, and
// does no I/O.
using DiskSpaceReader = std::function<std::optional<std::filesystem::space_info>()>;

// Starts measuring. Call it on the loop while the node starts, because the first measurement blocks. After
// that, `diskWorker` measures about once per second for as long as the loop runs. While a measurement hangs,
// no other one is started and the last result stays. The loop must outlive the threads of `diskWorker`.
DiskSpaceReader watchDiskSpace(EventLoop& loop, Workers& diskWorker, std::filesystem::path dataDir);

}  // namespace clusterkit
