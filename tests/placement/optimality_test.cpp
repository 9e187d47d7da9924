// Compares the planner with a plain minimum-cost flow over every pair of a partition and a node, on small
// clusters with arbitrary maps, weights, zones, pins and absent nodes. A failure names its seed.
#include <gtest/gtest.h>

#include <random>
#include <set>
#include <string>
#include <utility>

#include "placement/copy_flow.hpp"
#include "placement/primaries.hpp"
#include "placement_fixture.hpp"

namespace clusterkit {
namespace {

// Each of these outweighs any sum of the lesser costs in these clusters.
constexpr std::int64_t kChangeCost = 1LL << 10, kPairCost = 1LL << 20, kShareCost = 1LL << 30,
                       kPinCost = 1LL << 40;
constexpr std::uint64_t kArbitraryClusters = 600;

// Successive shortest paths by Bellman-Ford. Every edge has capacity 1, and the first vertices are the nodes.
class PlainSolver {
 public:
  PlainSolver(std::vector<Share> shares, std::int64_t maxLoad)
      : shares_(std::move(shares)), sink_(shares_.size()), vertices_(sink_ + 1) {
    for (std::size_t n = 0; n < sink_; ++n)
      for (std::int64_t load = 0; load < maxLoad; ++load)
        edge(n, sink_, penalty(n, load + 1) - penalty(n, load));
  }

  std::size_t vertex() { return vertices_++; }
  void edge(std::size_t from, std::size_t to, std::int64_t cost) { edges_.push_back({from, to, cost}); }
  void supply(std::size_t from, std::size_t units) { sources_.insert(sources_.end(), units, from); }

  std::int64_t costOfLoads(const std::vector<std::int64_t>& loads) const {
    std::int64_t sum = 0;
    for (std::size_t n = 0; n < sink_; ++n) sum += penalty(n, loads[n]) - penalty(n, 0);
    return sum;
  }

  std::int64_t minimum() {
    std::int64_t sum = 0;
    for (const std::size_t source : sources_) sum += augment(source);
    return sum;
  }

 private:
  struct Edge {
    std::size_t from, to;
    std::int64_t cost;
  };

  std::int64_t penalty(std::size_t n, std::int64_t load) const {
    return kShareCost * std::abs(load - std::clamp(load, shares_[n].low, shares_[n].high));
  }

  std::int64_t augment(std::size_t source) {
    constexpr std::int64_t kUnreached = 1LL << 60;
    std::vector<std::int64_t> distance(vertices_, kUnreached);
    std::vector<std::size_t> via(vertices_, edges_.size());
    distance[source] = 0;
    for (bool changed = true; std::exchange(changed, false);) {
      for (std::size_t i = 0; i < edges_.size(); ++i) {
        const Edge& e = edges_[i];
        if (distance[e.from] == kUnreached || distance[e.from] + e.cost >= distance[e.to]) continue;
        distance[e.to] = distance[e.from] + e.cost;
        via[e.to] = i;
        changed = true;
      }
    }
    for (std::size_t at = sink_; at != source;) {
      Edge& e = edges_.at(via[at]);
      at = e.from;
      e = {e.to, e.from, -e.cost};
    }
    return distance[sink_];
  }

  std::vector<Share> shares_;
  std::size_t sink_, vertices_;
  std::vector<Edge> edges_;
  std::vector<std::size_t> sources_;
};

struct ArbitraryCluster {
  explicit ArbitraryCluster(std::uint64_t seed) {
    std::mt19937_64 random(seed);
    const auto below = [&random](std::size_t count) { return static_cast<std::uint32_t>(random() % count); };
    factor = 1 + below(4);
    priority = below(2) == 0 ? ZonePriority::Balance : ZonePriority::Survival;
    nodes = test::nodes(1 + below(8));
    const std::uint32_t zones = 1 + below(4);
    for (PlacementNode& n : nodes) {
      n.zone = std::to_string(below(zones));
      if (seed % 2 == 0) n.weight = below(6);
      if (below(5) == 0) n.standing = below(3) == 0 ? NodeStanding::Leaving : NodeStanding::Absent;
    }
    present.resize(1 + below(12));
    for (std::uint32_t p = 0; p < present.size(); ++p) {
      for (std::uint32_t left = below(factor + 3); left > 0; --left) {
        const MemberId owner = nodes[below(nodes.size())].member;
        if (std::ranges::count(present[p], owner) == 0) present[p].push_back(owner);
      }
      if (seed % 3 == 0 && below(3) == 0) nodes[below(nodes.size())].pinned.emplace_back(p);
    }
  }

  PlacementRequest request() const { return {nodes, factor, present, priority}; }
  Assignment assign() const { return findPlacementStrategy("balanced")->assign(request()); }

  std::uint32_t factor;
  ZonePriority priority;
  std::vector<PlacementNode> nodes;
  Assignment present;
};

TEST(Optimality, CopiesCostAsLittleAsThePlainSolverFinds) {
  for (std::uint64_t seed = 0; seed < kArbitraryClusters; ++seed) {
    const PlacementProblem problem(ArbitraryCluster(seed).request());
    const CopyRules rules(problem, problem.present);
    const OwnerTable owners = cheapestCopies(problem, rules);
    PlainSolver solver(rules.shares, owners.size());
    std::int64_t planned = solver.costOfLoads(owners.loads(problem.nodeCount()));
    for (std::uint32_t p = 0; p < owners.size(); ++p) {
      const CopyRules::Partition& rule = rules.partitions[p];
      const std::size_t partition = solver.vertex();
      solver.supply(partition, rule.copies);
      for (std::uint32_t z = 0; z < problem.zoneCount; ++z) {
        const std::size_t zone = solver.vertex();
        for (int others = 0; others < rule.maxPerZone; ++others)
          solver.edge(partition, zone, others * kPairCost);
        std::int64_t inZone = 0;
        for (NodeNumber n = 0; n < problem.nodeCount(); ++n) {
          const std::uint32_t position = rules.holders.position(p, n);
          if (problem.zoneOf[n] != z || (position == kNobody && !problem.available(n))) continue;
          const std::int64_t cost =
              (position == kNobody) * kChangeCost - (position == 0) - (n == rule.pin) * kPinCost;
          solver.edge(zone, n, cost);
          if (owners.contains(p, n)) planned += cost + inZone++ * kPairCost;
        }
      }
    }
    ASSERT_EQ(planned, solver.minimum()) << "seed " << seed;
  }
}

// With odd seeds only some partitions are open to choice, as in a promotion.
TEST(Optimality, PrimariesCostAsLittleAsThePlainSolverFinds) {
  for (std::uint64_t seed = 0; seed < kArbitraryClusters; ++seed) {
    const PlacementProblem problem(ArbitraryCluster(seed).request());
    const OwnerTable before = cheapestCopies(problem, CopyRules(problem, problem.present));
    OwnerTable candidates(before.size(), problem.replicationFactor), owners = before;
    std::vector<ShareRequest> requests;
    for (const PlacementNode& n : problem.nodes) requests.push_back({n.weight, 0, 0});
    std::vector<std::uint32_t> open;
    std::int64_t total = 0;
    for (std::uint32_t p = 0; p < before.size(); ++p) {
      const bool fixed = seed % 2 == 1 && p % 2 == 1 && !before[p].empty() && problem.available(before[p][0]);
      fixed ? void(++requests[before[p][0]].floor) : open.push_back(p);
      for (const NodeNumber n : fixed ? before[p].first(1) : before[p])
        if (problem.available(n)) candidates.append(p, n);
      for (const NodeNumber n : candidates[p]) ++requests[n].cap;
      total += candidates[p].empty() ? 0 : 1;
    }
    choosePrimaries(problem, open, owners);

    PlainSolver solver(fairShares(total, requests), owners.size());
    std::vector<std::int64_t> loads(problem.nodeCount());
    std::int64_t planned = 0;
    for (std::uint32_t p = 0; p < owners.size(); ++p) {
      if (candidates[p].empty()) continue;
      const auto cost = [&](NodeNumber n) {
        return (problem.present.position(p, n) != 0) * kChangeCost + !problem.present.contains(p, n);
      };
      const std::size_t partition = solver.vertex();
      solver.supply(partition, 1);
      for (const NodeNumber n : candidates[p]) solver.edge(partition, n, cost(n));
      ASSERT_TRUE(candidates.contains(p, owners[p][0])) << "seed " << seed;
      planned += cost(owners[p][0]);
      ++loads[owners[p][0]];
    }
    ASSERT_EQ(planned + solver.costOfLoads(loads), solver.minimum()) << "seed " << seed;
  }
}

TEST(Optimality, ASecondAssignmentChangesNothing) {
  for (std::uint64_t seed = 0; seed < kArbitraryClusters; ++seed) {
    ArbitraryCluster cluster(seed);
    cluster.present = cluster.assign();
    ASSERT_EQ(cluster.assign(), cluster.present) << "seed " << seed;
  }
}

TEST(Optimality, NoCopyStaysUnplaced) {
  for (std::uint64_t seed = 0; seed < kArbitraryClusters; ++seed) {
    const ArbitraryCluster cluster(seed);
    const Assignment target = cluster.assign();
    for (std::size_t p = 0; p < target.size(); ++p) {
      const auto possible = std::ranges::count_if(cluster.nodes, [&](const PlacementNode& n) {
        if (n.standing == NodeStanding::Absent) return std::ranges::count(cluster.present[p], n.member) > 0;
        return n.standing == NodeStanding::Available && n.weight > 0;
      });
      const std::set<MemberId> distinct(target[p].begin(), target[p].end());
      ASSERT_EQ(std::ssize(distinct), std::min<std::ptrdiff_t>(possible, cluster.factor)) << "seed " << seed;
    }
  }
}

TEST(Optimality, NoPartitionIsAtRiskWhenSurvivalComesFirst) {
  for (std::uint64_t seed = 0; seed < kArbitraryClusters; ++seed) {
    ArbitraryCluster cluster(seed);
    cluster.priority = ZonePriority::Survival;
    std::set<std::string> usableZones;
    for (const PlacementNode& n : cluster.nodes)
      if (n.standing == NodeStanding::Available && n.weight > 0) usableZones.insert(n.zone);
    if (cluster.factor < 2 || usableZones.size() < 2) continue;
    for (const Owners& owners : cluster.assign()) {
      std::set<std::string> zones;
      for (const PlacementNode& n : cluster.nodes)
        if (std::ranges::count(owners, n.member) != 0) zones.insert(n.zone);
      ASSERT_GE(zones.size(), 2U) << "seed " << seed;
    }
  }
}

}  // namespace
}  // namespace clusterkit
