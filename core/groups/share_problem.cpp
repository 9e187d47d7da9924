#include "groups/share_problem.hpp"

#include <set>
#include <tuple>

namespace clusterkit {

std::vector<std::size_t> sizesOf(const ShareProblem& problem) {
  std::vector<std::size_t> counts(problem.workers.size());
  for (const ShareProblem::Partition& one : problem.partitions)
    if (one.worker != kNoWorker) ++counts[one.worker];
  return counts;
}

void applyLimits(ShareProblem& problem) {
  std::vector<std::size_t> counts = sizesOf(problem);
  for (const bool pinned : {false, true})
    for (std::size_t p = problem.partitions.size(); p-- > 0;) {
      ShareProblem::Partition& one = problem.partitions[p];
      if (one.worker == kNoWorker || one.pinned != pinned ||
          counts[one.worker] <= problem.workers[one.worker].limit)
        continue;
      --counts[one.worker];
      one.worker = kNoWorker;
      one.pinned = false;
    }

  std::uint64_t capacity = 0;
  std::set<std::tuple<Trust, std::size_t, std::size_t>> reserves;
  for (std::size_t w = 0; w < counts.size(); ++w) {
    ShareProblem::Worker& worker = problem.workers[w];
    worker.cap = worker.trust == Trust::Full ? worker.limit : counts[w];
    capacity += worker.cap;
    if (worker.cap < worker.limit) reserves.emplace(worker.trust, worker.cap, w);
  }
  for (; capacity < problem.partitions.size() && !reserves.empty(); ++capacity) {
    const std::size_t w = std::get<2>(*reserves.begin());
    reserves.erase(reserves.begin());
    ShareProblem::Worker& worker = problem.workers[w];
    if (++worker.cap < worker.limit) reserves.emplace(worker.trust, worker.cap, w);
  }
}

}  // namespace clusterkit
