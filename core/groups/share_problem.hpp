// A group as the planning algorithms see it: workers and partitions by number.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <vector>

namespace clusterkit {

inline constexpr std::size_t kNoWorker = std::numeric_limits<std::size_t>::max();

// The algorithms change `Partition::worker`, and nothing else. There is at least one worker.
struct ShareProblem {
  struct Worker {
    std::uint32_t weight = 1;
    bool isNew = false;  // it has not had its share yet
  };
  struct Partition {
    std::size_t worker = kNoWorker;  // that has it, or is to get it
    double load = 1;                 // above 0
    bool pinned = false;
    bool underWay = false;  // its worker has not begun, so another one costs no move
    bool rests = false;     // loads have moved it a short time ago
  };
  std::vector<Worker> workers;
  std::vector<Partition> partitions;
};

}  // namespace clusterkit
