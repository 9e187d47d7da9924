#include "placement/rendezvous_strategy.hpp"

#include <algorithm>
#include <tuple>

#include "placement/partition_hash.hpp"
#include "placement/placement_problem.hpp"

namespace clusterkit {

namespace {

struct Candidate {
  std::uint32_t score;
  NodeNumber node;
  friend auto operator<=>(const Candidate&, const Candidate&) = default;
};

}  // namespace

Assignment RendezvousStrategy::assign(const PlacementRequest& request) const {
  const PlacementProblem problem(request);
  OwnerTable owners(problem.partitionCount(), problem.replicationFactor);
  std::vector<NodeNumber> chosen;
  std::vector<Candidate> candidates;
  std::string text;
  for (std::uint32_t p = 0; p < owners.size(); ++p) {
    candidates.clear();
    chosen.clear();
    text = toString(PartitionId(p));
    const std::size_t prefix = text.size();
    for (NodeNumber n = 0; n < problem.nodeCount(); ++n) {
      const bool keeps = problem.absent(n) && problem.present.contains(p, n);
      if (!problem.available(n) && !keeps) continue;
      text.resize(prefix);
      text += problem.nodes[n].id;
      candidates.push_back({partitionHash(text), n});
    }
    const std::size_t wanted = std::min(problem.replicationFactor, candidates.size());
    const auto end = candidates.begin() + static_cast<std::ptrdiff_t>(wanted);
    std::partial_sort(candidates.begin(), end, candidates.end());
    std::stable_partition(candidates.begin(), end,
                          [&](const Candidate& c) { return problem.available(c.node); });
    for (auto c = candidates.begin(); c != end; ++c) chosen.push_back(c->node);
    if (const NodeNumber pin = problem.pinnedPrimary(p); pin != kNobody) {
      std::erase(chosen, pin);
      chosen.insert(chosen.begin(), pin);
      chosen.resize(wanted);
    } else if (problem.pinOf[p] != kNobody && std::ranges::count(chosen, problem.pinOf[p]) == 0) {
      chosen.back() = problem.pinOf[p];  // it is absent, and keeps its copy
    }
    for (const NodeNumber n : chosen) owners.append(p, n);
    if (!problem.hasPartialService || problem.pinnedPrimary(p) != kNobody) continue;
    if (const NodeNumber primary = problem.firstCandidate(owners[p]); primary != kNobody)
      owners.moveForward(p, primary, 0);
  }
  return problem.withMembers(owners);
}

}  // namespace clusterkit
