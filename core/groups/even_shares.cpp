#include "groups/even_shares.hpp"

#include <algorithm>
#include <numeric>
#include <queue>
#include <tuple>

#include "placement/fair_shares.hpp"

namespace clusterkit {
namespace {

using Counts = std::vector<std::int64_t>;  // by worker

// Returns how many partitions each worker should have. Shares are rounded up first for the workers that
// already have that many.
Counts targetsOf(const ShareProblem& problem, const Counts& has) {
  const auto total = static_cast<std::int64_t>(problem.partitions.size());
  std::vector<ShareRequest> requests;
  for (const ShareProblem::Worker& worker : problem.workers)
    requests.push_back({worker.weight, 0, std::min(total, static_cast<std::int64_t>(worker.cap))});
  Counts atWork(has.size());
  for (const ShareProblem::Partition& partition : problem.partitions) {
    if (partition.worker == kNoWorker) continue;
    requests[partition.worker].floor += partition.pinned ? 1 : 0;
    atWork[partition.worker] += partition.pinned || !partition.underWay ? 1 : 0;
  }
  const std::vector<Share> shares = fairShares(total, requests);
  Counts targets;
  for (const Share& share : shares) targets.push_back(share.low);

  std::vector<std::size_t> order(shares.size());
  std::iota(order.begin(), order.end(), 0);
  const auto claim = [&](std::size_t w) {
    const ShareProblem::Worker& worker = problem.workers[w];
    const std::int64_t spare = -static_cast<std::int64_t>(worker.elsewhere);
    return std::tuple(problem.spreads ? spare : 0, atWork[w] >= shares[w].high, has[w] >= shares[w].high,
                      worker.weight, spare, worker.lot);
  };
  std::ranges::stable_sort(order, [&](std::size_t a, std::size_t b) { return claim(a) > claim(b); });
  std::int64_t left = total - std::accumulate(targets.begin(), targets.end(), std::int64_t{0});
  for (const std::size_t w : order) {
    const std::int64_t more = std::min(left, shares[w].high - shares[w].low);
    targets[w] += more;
    left -= more;
  }
  return targets;
}

// Returns the partitions to hand out: first those without a worker, then the surplus of each worker.
std::vector<std::size_t> toBeGiven(const ShareProblem& problem, Counts& has, const Counts& targets) {
  std::vector<std::size_t> pool;
  for (std::size_t p = 0; p < problem.partitions.size(); ++p)
    if (problem.partitions[p].worker == kNoWorker) pool.push_back(p);
  for (const bool underWay : {true, false})
    for (std::size_t p = problem.partitions.size(); p-- > 0;) {
      const ShareProblem::Partition& partition = problem.partitions[p];
      const std::size_t w = partition.worker;
      if (w == kNoWorker || partition.pinned || partition.underWay != underWay || has[w] <= targets[w])
        continue;
      --has[w];
      pool.push_back(p);
    }
  return pool;
}

}  // namespace

// The emptiest worker gets the next partition, so adjacent partitions go to different workers.
void shareEvenly(ShareProblem& problem) {
  Counts has(problem.workers.size());
  for (const ShareProblem::Partition& partition : problem.partitions)
    if (partition.worker != kNoWorker) ++has[partition.worker];
  const Counts targets = targetsOf(problem, has);
  const std::vector<std::size_t> pool = toBeGiven(problem, has, targets);

  const auto fuller = [&](std::size_t a, std::size_t b) {
    return std::pair(has[a] * targets[b], a) > std::pair(has[b] * targets[a], b);
  };
  std::priority_queue<std::size_t, std::vector<std::size_t>, decltype(fuller)> wanting(fuller);
  for (std::size_t w = 0; w < has.size(); ++w)
    if (has[w] < targets[w]) wanting.push(w);
  for (const std::size_t p : pool) {
    if (wanting.empty()) break;
    const std::size_t w = wanting.top();
    wanting.pop();
    problem.partitions[p].worker = w;
    if (++has[w] < targets[w]) wanting.push(w);
  }
}

}  // namespace clusterkit
