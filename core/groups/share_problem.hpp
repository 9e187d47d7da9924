// A group as the planning algorithms see it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <vector>

namespace clusterkit {

inline constexpr std::size_t kNoWorker = std::numeric_limits<std::size_t>::max();
inline constexpr std::size_t kNoPartitionLimit = std::numeric_limits<std::uint32_t>::max();

// A worker that is not fully trusted gets further partitions only if those before it in this order are full.
enum class Trust : std::uint8_t { Full, HasFailed, Unreliable };

// Workers and partitions are identified by their positions in the two vectors. There is at least one worker.
// The algorithms change `Partition::worker` and nothing else.
struct ShareProblem {
  struct Worker {
    std::uint32_t weight = 1;
    // The worker has not received its share yet.
    bool isNew = false;
    Trust trust = Trust::Full;
    // The worker can run `limit` partitions of this problem, and the algorithms give it at most `cap`.
    std::size_t limit = kNoPartitionLimit, cap = kNoPartitionLimit;
    // Among equal workers, the one with the fewest partitions in other groups is preferred, and then the one
    // with the highest lot.
    std::size_t elsewhere = 0;
    std::uint32_t lot = 0;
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
  // `elsewhere` may also move a partition that has a worker.
  bool spreads = false;
};

// Returns how many partitions each worker has.
std::vector<std::size_t> sizesOf(const ShareProblem& problem);
// Takes away what exceeds a worker's limit, pinned partitions last, and sets each `cap` from limit and trust.
void applyLimits(ShareProblem& problem);

}  // namespace clusterkit
