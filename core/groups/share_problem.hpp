// A group as the planning algorithms see it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <vector>

namespace clusterkit {

inline constexpr std::size_t kNoWorker = std::numeric_limits<std::size_t>::max();

// Workers and partitions are identified by their positions in the two vectors. There is at least one worker.
// The algorithms change `Partition::worker` and nothing else.
struct ShareProblem {
  struct Worker {
    std::uint32_t weight = 1;
    // The worker has not received its share yet.
    bool isNew = false;
  };
  struct Partition {
    // This worker holds the partition or is about to get it. kNoWorker means that it is unassigned.
    std::size_t worker = kNoWorker;
    // The load is greater than 0.
    double load = 1;
    // The partition must stay with `worker`.
    bool pinned = false;
    // `worker` has not started on the partition yet, so choosing another worker costs no additional move.
    bool underWay = false;
    // The partition must not be moved by load, because it is moving or has moved recently.
    bool rests = false;
  };
  std::vector<Worker> workers;
  std::vector<Partition> partitions;
};

}  // namespace clusterkit
