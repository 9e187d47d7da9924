// Improves a finished placement for the failure of one node.
#include <algorithm>
#include <utility>
#include <vector>

#include "placement/failover_spread.hpp"
#include "placement/fair_shares.hpp"
#include "placement/tie_breaker.hpp"

namespace clusterkit {

namespace {

constexpr std::int64_t kToleratedPercent = 110;
// These limit the exchanges that are tried for one partition in one round, and in all.
constexpr std::size_t kTriesPerRound = 16, kMaxTries = std::size_t{1} << 17;
constexpr int kMaxRounds = 128;
// The search gives up after this many tries without a gain for each partition that the plan changes.
constexpr std::size_t kFruitlessTriesPerMove = 8;

class FailoverRelief {
 public:
  FailoverRelief(const PlacementProblem& problem, OwnerTable& owners)
      : problem_(problem), owners_(owners), excess_(problem.nodeCount() * problem.nodeCount()) {
    std::vector<std::int64_t> primaries(problem.nodeCount());
    for (std::uint32_t p = 0; p < owners.size(); ++p) {
      if (!owners[p].empty()) ++primaries[owners[p][0]];
      if (owners[p].size() < 2) continue;
      ++excessOf(owners[p]);
      takesTwoSteps_ = takesTwoSteps_ || newCopies(p, owners[p]) == owners[p].size();
      // The next node in the missing zone must take such partitions, so they must not gather on a few nodes.
      const bool lacksZone = owners[p].size() <= problem.zoneCount && zonePairs(owners[p]) > 0;
      if (problem.pinOf[p] != kNobody || lacksZone) continue;
      open_.push_back(p);
      if (!std::ranges::equal(owners[p], problem.present[p])) moving_.push_back(p);
    }
    subtractAllowances(primaries);
  }

  // Returns whether the spread has improved.
  bool run() {
    renewTries();
    for (int round = 0; round < kMaxRounds; ++round) {
      const std::size_t before = tries_;
      for (const std::uint32_t p : open_)
        for (std::size_t i = 0; i < kTriesPerRound && tries_ < limit_ && excessOf(owners_[p]) > 0; ++i) {
          const std::vector<std::uint32_t>& partners = ++tries_ % 2 == 0 ? moving_ : open_;
          tryExchange(p, partners[ties_.choose(partners.size())]);
        }
      if (tries_ == before) break;
    }
    return gain_ > 0;
  }

 private:
  using Row = std::span<const NodeNumber>;

  void renewTries() { limit_ = std::min(kMaxTries, tries_ + kFruitlessTriesPerMove * moving_.size()); }

  void subtractAllowances(std::span<const std::int64_t> primaries) {
    std::vector<std::int64_t> weights;
    std::int64_t total = 0;
    for (NodeNumber n = 0; n < problem_.nodeCount(); ++n)
      total += weights.emplace_back(problem_.available(n) ? std::min(problem_.nodes[n].weight, kMaxNodeWeight)
                                                          : 0);
    for (std::size_t failed = 0; failed < weights.size(); ++failed) {
      const std::int64_t rest = std::max<std::int64_t>(total - weights[failed], 1);
      for (std::size_t successor = 0; successor < weights.size(); ++successor) {
        const std::int64_t share = weights[successor] * owners_.size();
        const std::int64_t limit =
            std::max((share + rest - 1) / rest, share * kToleratedPercent / 100 / rest);
        excess_[failed * weights.size() + successor] -=
            weights[successor] == 0 ? owners_.size() : limit - primaries[successor];
      }
    }
  }

  std::int64_t& excessOf(Row row) { return excess_[row[0] * problem_.nodeCount() + row[1]]; }

  // Returns how much worse the spread has become. A unit weighs more the further it is above the allowance.
  std::int64_t recount(Row before, Row after) {
    const std::int64_t removed = std::max<std::int64_t>(excessOf(before)--, 0);
    return std::max<std::int64_t>(++excessOf(after), 0) - removed;
  }

  std::uint32_t zonePairs(Row row) const {
    std::uint32_t pairs = 0;
    for (std::size_t i = 0; i < row.size(); ++i)
      for (const NodeNumber other : row.first(i)) pairs += problem_.zoneOf[other] == problem_.zoneOf[row[i]];
    return pairs;
  }

  std::uint32_t newCopies(std::uint32_t p, Row row) const {
    return static_cast<std::uint32_t>(
        std::ranges::count_if(row, [&](NodeNumber n) { return !problem_.present.contains(p, n); }));
  }

  // Packs everything that an exchange must keep into one number, with enough space to add two of them.
  std::uint32_t costOf(std::uint32_t p, Row row) const {
    const std::uint32_t pairs = zonePairs(row), copies = newCopies(p, row);
    const std::uint32_t primaryWas = problem_.present.position(p, row[0]);
    const bool inOneZone = pairs == row.size() * (row.size() - 1) / 2;
    const bool addsStep = !takesTwoSteps_ && copies == row.size();
    std::uint32_t cost = pairs << 8 | copies;
    for (const bool flag : {inOneZone, addsStep, primaryWas == 0, primaryWas == kNobody})
      cost = cost << 2 | (flag ? 1U : 0U);
    return cost;
  }

  // Writes the partition's owners with `a` and `b` in each other's place. New replicas get a random order.
  void exchanged(std::uint32_t p, NodeNumber a, NodeNumber b, std::vector<NodeNumber>& row) {
    row.clear();
    for (const NodeNumber n : owners_[p]) row.push_back(n == a ? b : n == b ? a : n);
    std::ranges::sort(row.begin() + 1, row.end(), {},
                      [&](NodeNumber n) { return std::pair(problem_.present.position(p, n), n); });
    if (!problem_.present.contains(p, row[1])) std::swap(row[1], row[1 + ties_.choose(row.size() - 1)]);
  }

  // An exchange that leaves the spread as it is may open the way for a better one, so it is made too.
  void tryExchange(std::uint32_t p, std::uint32_t q) {
    const std::size_t position = ties_.choose(owners_[p].size());
    const NodeNumber a = owners_[p][position];
    const NodeNumber b = owners_[q][position == 0 ? 0 : 1 + ties_.choose(owners_[q].size() - 1)];
    const bool keepsLoads =
        owners_.contains(p, b) == owners_.contains(q, a) && (owners_[p][0] == b) == (owners_[q][0] == a);
    if (p == q || !keepsLoads || !problem_.available(a) || !problem_.available(b)) return;
    exchanged(p, a, b, first_);
    exchanged(q, a, b, second_);
    if (costOf(p, first_) + costOf(q, second_) != costOf(p, owners_[p]) + costOf(q, owners_[q])) return;
    std::int64_t change = recount(owners_[p], first_);
    change += recount(owners_[q], second_);
    if (change < 0) renewTries();
    if (change > 0) {
      recount(first_, owners_[p]);
      recount(second_, owners_[q]);
      return;
    }
    gain_ -= change;
    std::ranges::copy(first_, owners_[p].begin());
    std::ranges::copy(second_, owners_[q].begin());
  }

  const PlacementProblem& problem_;
  OwnerTable& owners_;
  // For each failed node and each survivor, this is the survivor's primaries above what is tolerated.
  std::vector<std::int64_t> excess_;
  std::vector<std::uint32_t> open_;    // These partitions may take part in an exchange.
  std::vector<std::uint32_t> moving_;  // The plan changed these of them.
  std::vector<NodeNumber> first_, second_;
  // Some partition gets only new owners, so another plan must follow anyway (see planRebalance()).
  bool takesTwoSteps_ = false;
  std::size_t tries_ = 0, limit_ = 0;
  std::int64_t gain_ = 0;
  TieBreaker ties_;
};

}  // namespace

void relieveFirstReplicas(const PlacementProblem& problem, OwnerTable& owners) {
  if (problem.nodeCount() > kMaxSpreadNodes) return;
  OwnerTable relieved = owners;
  if (FailoverRelief(problem, relieved).run()) owners = std::move(relieved);
}

}  // namespace clusterkit
