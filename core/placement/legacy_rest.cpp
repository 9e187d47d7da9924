#include "placement/legacy_rest.hpp"

#include <utility>

namespace clusterkit {

namespace {

// A Bellman-Ford search over the cheapest transfer between each pair of nodes.
class LegacySearch {
 public:
  static constexpr std::size_t kMaxPartitions = 4096, kMaxNodes = 1024;

  LegacySearch(const PlacementProblem& problem, const CopyRules& rules)
      : problem_(problem),
        rules_(rules),
        count_(static_cast<NodeNumber>(problem.nodeCount())),
        loads_(rules.holders.loads(count_)),
        edges_(count_, std::vector<Edge>(count_)),
        distances_(count_, {kNone, 0}),
        previous_(count_, kNobody) {
    for (std::uint32_t p = 0; p < problem.partitionCount(); ++p)
      for (const NodeNumber from : rules.holders[p])
        if (from != rules.partitions[p].pin) addEdges(p, from);
  }

  bool findsImprovement() {
    for (NodeNumber n = 0; n < count_; ++n)
      if (loads_[n] > rules_.shares[n].low) distances_[n].first = costToStart(n);
    for (NodeNumber round = 0; round <= count_ && relax(); ++round)
      if (const NodeNumber node = nodeOnCycle(); node != kNobody) return realCostTo(node) < 0;
    Distance best{0, 0};
    NodeNumber end = kNobody;
    for (NodeNumber n = 0; n < count_; ++n) {
      if (previous_[n] == kNobody || loads_[n] >= rules_.shares[n].high) continue;
      const Distance total{distances_[n].first + costToEnd(n), distances_[n].second};
      if (total >= best) continue;
      best = total;
      end = n;
    }
    return end != kNobody && realCostTo(end) < 0;
  }

 private:
  static constexpr std::int64_t kCopyCost = 1LL << 17, kZoneCost = 1LL << 37, kLoadCost = 1LL << 53;
  static constexpr std::int64_t kNone = 1LL << 62;
  using Distance = std::pair<std::int64_t, std::int64_t>;  // The members are cost and hops.
  struct Edge {
    std::int64_t cost = kNone;
    std::uint32_t partition = 0;
  };

  std::int64_t costToStart(NodeNumber n) const { return loads_[n] > rules_.shares[n].high ? -kLoadCost : 0; }
  std::int64_t costToEnd(NodeNumber n) const { return loads_[n] < rules_.shares[n].low ? -kLoadCost : 0; }

  std::int64_t costOf(std::span<const NodeNumber> owners, NodeNumber from, NodeNumber to) const {
    const auto& zone = problem_.zoneOf;
    std::int64_t pairs = 0;
    for (const NodeNumber n : owners)
      if (n != from) pairs += (zone[n] == zone[to]) - (zone[n] == zone[from]);
    return pairs * kZoneCost + kCopyCost + (owners.front() == from);
  }

  void addEdges(std::uint32_t p, NodeNumber from) {
    for (NodeNumber to = 0; to < count_; ++to) {
      if (!problem_.available(to) || rules_.holders.contains(p, to)) continue;
      const std::int64_t cost = costOf(rules_.holders[p], from, to);
      if (cost < edges_[from][to].cost) edges_[from][to] = {cost, p};
    }
  }

  bool relax() {
    bool changed = false;
    for (NodeNumber from = 0; from < count_; ++from) {
      for (NodeNumber to = 0; to < count_ && distances_[from].first != kNone; ++to) {
        if (edges_[from][to].cost == kNone) continue;
        const Distance through{distances_[from].first + edges_[from][to].cost, distances_[from].second + 1};
        if (through >= distances_[to]) continue;
        distances_[to] = through;
        previous_[to] = from;
        changed = true;
      }
    }
    return changed;
  }

  NodeNumber nodeOnCycle() const {
    std::vector<NodeNumber> reachedFrom(count_, kNobody);
    for (NodeNumber start = 0; start < count_; ++start) {
      NodeNumber n = start;
      for (; n != kNobody && reachedFrom[n] == kNobody; n = previous_[n]) reachedFrom[n] = start;
      if (n != kNobody && reachedFrom[n] == start) return n;
    }
    return kNobody;
  }

  // Returns the cost of the path or cycle that ends at the node, if all its transfers are made together.
  std::int64_t realCostTo(NodeNumber end) const {
    OwnerTable owners = rules_.holders;
    std::int64_t sum = 0;
    for (NodeNumber to = end;; to = previous_[to]) {
      const NodeNumber from = previous_[to];
      if (from == kNobody) return sum + costToStart(to) + costToEnd(end);
      const std::uint32_t p = edges_[from][to].partition;
      sum += costOf(owners[p], from, to);
      owners[p][owners.position(p, from)] = to;
      if (from == end) return sum;
    }
  }

  const PlacementProblem& problem_;
  const CopyRules& rules_;
  const NodeNumber count_;
  const std::vector<std::int64_t> loads_;
  std::vector<std::vector<Edge>> edges_;
  std::vector<Distance> distances_;
  std::vector<NodeNumber> previous_;
};

}  // namespace

bool isAtLegacyRest(const PlacementProblem& problem, const CopyRules& rules) {
  return problem.partitionCount() <= LegacySearch::kMaxPartitions &&
         problem.nodeCount() <= LegacySearch::kMaxNodes && !LegacySearch(problem, rules).findsImprovement();
}

}  // namespace clusterkit
