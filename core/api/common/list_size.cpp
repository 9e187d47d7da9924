#include "api/common/list_size.hpp"

#include <string>

#include "cluster/model/services.hpp"

namespace clusterkit::http {

bool isLargeCatalog(const ClusterState& state) {
  return isLargeMap(state.services) || isLargeMap(state.nodes);
}

// A name without records may be the built-in service, of which every node is an instance. A name with several
// spellings is rare, and counts as large.
bool isLargeService(const ClusterState& state, std::string_view name) {
  if (!isLargeCatalog(state)) return false;
  const auto bytesOf = [&state](const auto& instance) {
    const auto* entry = state.services.findEntry(keyOnNode(instance.value->node, instance.value->spec.id));
    return entry != nullptr ? entry->weight : 0;
  };
  const std::vector<std::string> spellings = spellingsOf(state, name);
  if (spellings.size() != 1) return !spellings.empty() || isLargeMap(state.nodes);
  const std::string prefix = serviceKey(spellings.front(), "");
  return isLargeRange(state.serviceIndex.byName.from(prefix), prefix, UINT64_MAX, bytesOf);
}

}  // namespace clusterkit::http
