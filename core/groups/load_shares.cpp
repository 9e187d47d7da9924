#include "groups/load_shares.hpp"

#include <algorithm>
#include <optional>
#include <set>

namespace clusterkit {
namespace {

// A move must still help if its partition is heavier by this factor, so that noise moves nothing back and
// forth.
constexpr double kDoubt = 1.5;
// These bound the search: the heavy partitions tried per worker, the receivers tried per partition, and the
// workers for which no move was found.
constexpr std::size_t kHeavyTried = 4, kReceiversTried = 8, kMaxStuck = 16;
// One plan looks at this many partitions at most, which takes a few milliseconds. The next plan continues.
constexpr std::size_t kMaxSteps = 2'000'000;

// Levels keeps the workers sorted by level while partitions move.
class Levels {
 public:
  explicit Levels(ShareProblem& problem)
      : problem_(problem), levels_(problem.workers.size()), partitions_(problem.workers.size()) {
    for (std::size_t p = 0; p < problem.partitions.size(); ++p) {
      const std::size_t w = problem.partitions[p].worker;
      if (w == kNoWorker) continue;
      levels_[w] += cost(p, w);
      partitions_[w].push_back(p);
    }
    for (std::size_t w = 0; w < levels_.size(); ++w) add(w, 0);
  }

  double of(std::size_t w) const { return levels_[w]; }
  double load(std::size_t p) const { return problem_.partitions[p].load; }
  double cost(std::size_t p, std::size_t w) const { return load(p) / problem_.workers[w].weight; }
  const std::set<std::pair<double, std::size_t>>& ascending() const { return order_; }
  bool isExhausted() const { return steps_ > kMaxSteps; }
  bool isFull(std::size_t w) const { return countOf(w) >= problem_.workers[w].cap; }
  // Returns the worker with the lowest level that is not full, or kNoWorker.
  std::size_t idlest() const { return open_.empty() ? kNoWorker : open_.begin()->second; }
  std::size_t countOf(std::size_t w) const { return partitions_[w].size(); }
  const std::vector<std::size_t>& partitionsOf(std::size_t w) const { return partitions_[w]; }
  bool mayMove(std::size_t p) const {
    return !problem_.partitions[p].pinned && !problem_.partitions[p].rests;
  }

  void move(std::size_t p, std::size_t to) {
    if (const std::size_t from = problem_.partitions[p].worker; from != kNoWorker) {
      steps_ += partitions_[from].size();
      std::erase(partitions_[from], p);
      add(from, -cost(p, from));
    }
    problem_.partitions[p].worker = to;
    partitions_[to].push_back(p);
    add(to, cost(p, to));
  }

  // Returns the partition of `from` whose move minimizes the higher of the two levels, or nothing if no move
  // helps. `except` has the partitions that have already moved.
  std::optional<std::size_t> bestMove(std::size_t from, std::size_t to, const std::set<std::size_t>& except) {
    std::optional<std::size_t> best;
    double lowest = of(from);
    steps_ += partitions_[from].size();
    for (const std::size_t p : partitions_[from]) {
      const double higher = std::max(of(from) - cost(p, from), of(to) + cost(p, to));
      if (higher >= lowest || !mayMove(p) || of(to) + kDoubt * cost(p, to) > of(from) || except.contains(p))
        continue;
      lowest = higher;
      best = p;
    }
    return best;
  }

 private:
  void add(std::size_t w, double level) {
    order_.erase({levels_[w], w});
    open_.erase({levels_[w], w});
    levels_[w] += level;
    if (!isFull(w)) open_.emplace(levels_[w], w);
    order_.emplace(levels_[w], w);
  }

  ShareProblem& problem_;
  std::vector<double> levels_;
  std::vector<std::vector<std::size_t>> partitions_;
  std::set<std::pair<double, std::size_t>> order_, open_;  // `open_` leaves out the full workers.
  std::size_t steps_ = 0;
};

double weightOfAll(const ShareProblem& problem) {
  double weight = 0;
  for (const ShareProblem::Worker& worker : problem.workers) weight += worker.weight;
  return weight;
}

double meanLevel(const ShareProblem& problem) {
  double load = 0;
  for (const ShareProblem::Partition& partition : problem.partitions) load += partition.load;
  return load / weightOfAll(problem);
}

double bestLevel(const ShareProblem& problem) {
  const double strongest = std::ranges::max(problem.workers, {}, &ShareProblem::Worker::weight).weight;
  std::vector<double> pinned(problem.workers.size());
  double best = meanLevel(problem);
  for (const ShareProblem::Partition& one : problem.partitions) {
    if (one.pinned) pinned[one.worker] += one.load / problem.workers[one.worker].weight;
    best = std::max(best, one.pinned ? pinned[one.worker] : one.load / strongest);
  }
  return best;
}

// Relief finds the moves of one call of relieveBusiest().
class Relief {
 public:
  Relief(ShareProblem& problem, double margin, std::size_t most)
      : levels_(problem), limit_(bestLevel(problem) * (1 + margin)), margin_(margin), most_(most) {}

  std::vector<std::size_t> run() {
    std::set<std::size_t> stuck;
    while (moved_.size() < most_ && stuck.size() < kMaxStuck && !levels_.isExhausted()) {
      const auto busiest = std::find_if(levels_.ascending().rbegin(), levels_.ascending().rend(),
                                        [&stuck](const auto& one) { return !stuck.contains(one.second); });
      if (busiest == levels_.ascending().rend() || busiest->first <= limit_) break;
      const std::size_t from = busiest->second;
      if (!moveOne(from) && !makeRoom(from)) stuck.insert(from);
    }
    return {moved_.begin(), moved_.end()};
  }

 private:
  using Moves = std::vector<std::pair<std::size_t, std::size_t>>;  // a partition and its next worker

  std::vector<std::size_t> idlest() const {
    std::vector<std::size_t> some;
    for (const auto& one : levels_.ascending()) {
      if (some.size() == kReceiversTried) break;
      if (!levels_.isFull(one.second)) some.push_back(one.second);
    }
    return some;
  }

  // Returns the worker's movable partitions, the lightest first.
  std::vector<std::size_t> movableOf(std::size_t w) const {
    std::vector<std::size_t> some = levels_.partitionsOf(w);
    std::erase_if(some, [this](std::size_t p) { return !levels_.mayMove(p) || moved_.contains(p); });
    std::ranges::stable_sort(some, {}, [this](std::size_t p) { return levels_.load(p); });
    return some;
  }

  void make(std::size_t p, std::size_t to) {
    levels_.move(p, to);
    moved_.insert(p);
  }

  bool moveOne(std::size_t from) {
    for (const std::size_t to : idlest())
      if (const auto p = levels_.bestMove(from, to, moved_)) {
        make(*p, to);
        return true;
      }
    return false;
  }

  // Handles a worker whose partitions are all too heavy for the others: another worker gives lighter
  // partitions away, and then takes a heavy one.
  bool makeRoom(std::size_t from) {
    std::vector<std::size_t> heavy = movableOf(from);
    heavy.resize(std::min(heavy.size(), kHeavyTried));
    for (const std::size_t p : heavy)
      for (const std::size_t to : idlest()) {
        const Moves moves = to != from ? roomFor(p, from, to) : Moves();
        for (const auto& [partition, worker] : moves)
          if (moved_.size() < most_) make(partition, worker);
        if (!moves.empty()) return true;
      }
    return false;
  }

  // Returns the moves that let `to` take `heavy`, or none if they do not help. It tries them and undoes them.
  // The rate limit may allow only the first moves, so `from` receives nothing before it has given `heavy`
  // away.
  Moves roomFor(std::size_t heavy, std::size_t from, std::size_t to) {
    const double ceiling = levels_.of(from) * (1 - margin_);
    std::vector<std::size_t> light = movableOf(to);
    std::erase_if(light, [&](std::size_t p) { return 2 * levels_.load(p) > levels_.load(heavy); });
    Moves moves;
    levels_.move(heavy, to);
    for (auto p = light.rbegin(); p != light.rend() && levels_.of(to) > ceiling && !levels_.isExhausted();
         ++p) {
      const std::size_t next = levels_.idlest();
      if (next == kNoWorker || next == to || levels_.of(next) + levels_.cost(*p, next) > ceiling) continue;
      levels_.move(*p, next);
      moves.emplace_back(*p, next);
    }
    const bool helps = levels_.of(to) <= ceiling && !moves.empty();
    for (const auto& move : moves) levels_.move(move.first, to);
    levels_.move(heavy, from);
    if (!helps) return {};
    const auto back = std::stable_partition(moves.begin(), moves.end(),
                                            [from](const auto& one) { return one.second != from; });
    moves.emplace(back, heavy, to);
    return moves;
  }

  Levels levels_;
  const double limit_, margin_;
  const std::size_t most_;
  std::set<std::size_t> moved_;
};

}  // namespace

void shareByLoad(ShareProblem& problem) {
  std::vector<std::size_t> free;
  for (std::size_t p = 0; p < problem.partitions.size(); ++p)
    if (problem.partitions[p].worker == kNoWorker) free.push_back(p);
  Levels levels(problem);
  std::ranges::stable_sort(free, std::greater(), [&levels](std::size_t p) { return levels.load(p); });
  for (const std::size_t p : free)
    if (levels.idlest() != kNoWorker) levels.move(p, levels.idlest());
}

// The least loaded new worker takes the next partition, so that their levels rise together.
bool fillNewWorkers(ShareProblem& problem) {
  Levels levels(problem);
  const double mean = meanLevel(problem);
  const double perWeight = static_cast<double>(problem.partitions.size()) / weightOfAll(problem);
  std::set<std::pair<double, std::size_t>> wanting;
  for (std::size_t w = 0; w < problem.workers.size(); ++w)
    if (problem.workers[w].isNew) wanting.emplace(levels.of(w), w);
  while (!wanting.empty() && !levels.isExhausted()) {
    const std::size_t to = wanting.extract(wanting.begin()).value().second;
    const double share = std::max(1.0, perWeight * problem.workers[to].weight);
    if (levels.isFull(to) || levels.of(to) >= mean || static_cast<double>(levels.countOf(to) + 1) > share)
      continue;
    std::optional<std::size_t> taken;
    std::size_t asked = 0;
    for (auto from = levels.ascending().rbegin(); from->second != to && !taken && ++asked <= kMaxStuck;
         ++from)
      if (!problem.workers[from->second].isNew) taken = levels.bestMove(from->second, to, {});
    if (!taken) continue;
    levels.move(*taken, to);
    wanting.emplace(levels.of(to), to);
  }
  return wanting.empty();
}

double excessOf(const ShareProblem& problem) {
  if (problem.partitions.empty()) return 0;
  std::vector<double> levels(problem.workers.size());
  for (const ShareProblem::Partition& one : problem.partitions)
    levels[one.worker] += one.load / problem.workers[one.worker].weight;
  return std::ranges::max(levels) / bestLevel(problem) - 1;
}

std::vector<std::size_t> relieveBusiest(ShareProblem& problem, double margin, std::size_t most) {
  return Relief(problem, margin, most).run();
}

}  // namespace clusterkit
