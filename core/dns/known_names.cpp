#include "dns/known_names.hpp"

#include <utility>

#include "base/text.hpp"
#include "dns/endpoints.hpp"

namespace clusterkit::dns {

void KnownNames::followNodes(const ClusterState& state) {
  const Moment now{state.facts->id, state.serviceIndex.listedAt, state.topologyIndex};
  if (std::exchange(nodesAt_, now) == now) return;
  byNode_.clear();
  byAddress_.clear();
  std::vector<std::string> names;
  for (const auto& node : state.nodes) names.push_back(node.key);
  for (const auto& service : state.services)
    if (service.value->external && service.value->ofNode()) names.push_back(service.value->node);
  for (const std::string& name : names) {
    byNode_.emplace(lowered(name), name);
    const Endpoint node = endpointOfNode(state, name);
    for (const std::string& address : {node.address, node.otherAddress})
      if (!address.empty()) byAddress_[address].push_back(name);
  }
}

const std::string* KnownNames::nodeCalled(const ClusterState& state, std::string_view name) {
  followNodes(state);
  const auto found = byNode_.find(lowered(name));
  return found == byNode_.end() ? nullptr : &found->second;
}

const std::vector<std::string>& KnownNames::nodesAt(const ClusterState& state, const std::string& address) {
  static const std::vector<std::string> none;
  followNodes(state);
  const auto found = byAddress_.find(address);
  return found == byAddress_.end() ? none : found->second;
}

}  // namespace clusterkit::dns
