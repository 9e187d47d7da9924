#include "join/formation.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

bool isSelf(const SeedResponse& response, const Asker& self) {
  return response.seed == self.address ||
         (response.seen && response.seen->peer.member == self.member && response.seen->boot == self.boot);
}

bool isNonVoter(const SeedResponse& response, const Asker& self) {
  return isSelf(response, self) ? self.nonVoter : response.seen && response.seen->nonVoter;
}

}  // namespace

std::string bootstrapSeedAmong(const std::vector<std::string>& seeds) {
  const auto first = std::min_element(seeds.begin(), seeds.end());
  return first != seeds.end() ? *first : std::string();
}

std::string bootstrapSeedAmong(std::span<const SeedResponse> responses, const Asker& self) {
  std::vector<std::string> seeds;
  for (const SeedResponse& response : responses)
    if (!isNonVoter(response, self)) seeds.push_back(response.seed);
  return bootstrapSeedAmong(seeds);
}

std::optional<std::string> whyNotBootstrap(std::span<const SeedResponse> responses, const Asker& self) {
  const std::string founder = bootstrapSeedAmong(responses, self);
  if (self.nonVoter && founder.empty()) return kNonVoterNeedsSeeds;
  if (self.nonVoter)
    return "this node has node.voter = false, so it does not bootstrap a cluster: it waits for a seed that "
           "is "
           "part of one";
  const auto own = std::find_if(responses.begin(), responses.end(),
                                [&](const SeedResponse& each) { return isSelf(each, self); });
  if (own == responses.end())
    return "no seed is part of a cluster yet, and this node does not bootstrap one: it is not among its "
           "seeds";
  // A name with one address today may resolve to many nodes later, and each would bootstrap a cluster.
  if (responses.size() == 1 && own->seed != self.address)
    return own->seed + " is this node itself; name the other nodes, too, or none to bootstrap a cluster";
  const auto first = std::find_if(responses.begin(), responses.end(),
                                  [&](const SeedResponse& each) { return each.seed == founder; });
  if (!isSelf(*first, self)) return founder + ", the first of the seeds, has to bootstrap the cluster";
  std::size_t present = 0, nonVoters = 0;
  for (const SeedResponse& response : responses) {
    if (isSelf(response, self)) {
      ++present;
      continue;
    }
    if (!response.seen) continue;
    if (!response.seen->founder)
      return response.seed + " is part of a cluster, so this node does not bootstrap one";
    if (response.seen->nonVoter) {
      ++nonVoters;
      continue;
    }
    if (*response.seen->founder == response.seed)
      return response.seed + " has other seeds and would bootstrap a cluster, too: give all nodes the same";
    ++present;
  }
  const std::size_t counted = responses.size() - nonVoters;
  if (present * 2 > counted) return std::nullopt;
  return "a majority of the seeds must respond before this node bootstraps a cluster: " +
         std::to_string(present) + " of " + std::to_string(counted) + " do";
}

}  // namespace clusterkit
