#include "join/formation.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

bool isSelf(const SeedResponse& answer, const Asker& self) {
  return answer.seed == self.address ||
         (answer.seen && answer.seen->peer.member == self.member && answer.seen->boot == self.boot);
}

}  // namespace

std::string bootstrapSeedAmong(const std::vector<std::string>& seeds) {
  const auto first = std::min_element(seeds.begin(), seeds.end());
  return first != seeds.end() ? *first : std::string();
}

std::optional<std::string> whyNotBootstrap(std::span<const SeedResponse> answers, const Asker& self) {
  std::vector<std::string> seeds;
  for (const SeedResponse& answer : answers) seeds.push_back(answer.seed);
  const std::string founder = bootstrapSeedAmong(seeds);
  const auto own = std::find_if(answers.begin(), answers.end(),
                                [&](const SeedResponse& each) { return isSelf(each, self); });
  if (own == answers.end())
    return "no seed is part of a cluster yet, and this node does not bootstrap one: it is not among its "
           "seeds";
  // A name with one address today may resolve to many nodes later, and each would bootstrap a cluster.
  if (answers.size() == 1 && own->seed != self.address)
    return own->seed + " is this node itself; name the other nodes, too, or none to bootstrap a cluster";
  const auto first = std::find_if(answers.begin(), answers.end(),
                                  [&](const SeedResponse& each) { return each.seed == founder; });
  if (!isSelf(*first, self)) return founder + ", the first of the seeds, has to bootstrap the cluster";
  std::size_t present = 0;
  for (const SeedResponse& answer : answers) {
    if (isSelf(answer, self)) {
      ++present;
      continue;
    }
    if (!answer.seen) continue;
    if (!answer.seen->founder)
      return answer.seed + " is part of a cluster, so this node does not bootstrap one";
    if (*answer.seen->founder == answer.seed)
      return answer.seed + " has other seeds and would bootstrap a cluster, too: give all nodes the same";
    ++present;
  }
  if (present * 2 > answers.size()) return std::nullopt;
  return "a majority of the seeds must respond before this node bootstraps a cluster: " +
         std::to_string(present) + " of " + std::to_string(answers.size()) + " do";
}

}  // namespace clusterkit
