#include "application/shared_servers.hpp"

#include <utility>
#include <vector>

#include "cluster/model/published_server.hpp"

namespace clusterkit {

bool SharedServers::update(const ClusterState& state) {
  const std::array<std::uint64_t, 4> present{state.nodes.hash(), state.services.hash(), state.stores.hash(),
                                             state.mapEpoch().value};
  if (std::exchange(seen_, present) == present) return false;
  std::vector<PublishedServer> servers;
  for (const auto& entry : state.nodes)
    if (auto server = publishedServer(state, *entry.value)) servers.push_back(*std::move(server));
  std::map<MemberId, std::string> problems;
  for (const PublishedServer& own : servers) {
    for (const PublishedServer& other : servers) {
      const std::string conflict = conflictOf(own, other);
      if (conflict.empty()) continue;
      problems[own.node->spec.member] =
          conflict + " for service " + std::string(followed(state)) +
          ": give each node the address at which other machines reach its own server";
      break;
    }
  }
  return std::exchange(problems_, problems) != problems;
}

}  // namespace clusterkit
