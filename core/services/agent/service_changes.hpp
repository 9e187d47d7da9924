// Finds the services of one node that differ between two versions of the catalog. The cost is proportional to
// the number of changes, and not to the number of services. The functions are pure.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "cluster/model/services.hpp"

namespace clusterkit {

struct ChangedService {
  ServicePointer before, after;  // `before` is null for an added service, and `after` for a removed one.
};

inline std::vector<ChangedService> serviceChanges(const PersistentMap<ServicePointer>& before,
                                                  const PersistentMap<ServicePointer>& after,
                                                  const NodeId& node) {
  using Entry = PersistentMap<ServicePointer>::Entry;
  const std::string prefix = keyOnNode(node, "");
  std::vector<ChangedService> changes;
  after.forEachChangeSince(before, [&](const Entry* from, const Entry* to) {
    if ((from != nullptr ? from : to)->key.starts_with(prefix))
      changes.push_back({from != nullptr ? from->value : nullptr, to != nullptr ? to->value : nullptr});
  });
  return changes;
}

// Returns the keys of the added or changed instances that have `node` as a former node.
inline std::vector<std::string> instancesMovedFrom(const PersistentMap<ServicePointer>& before,
                                                   const PersistentMap<ServicePointer>& after,
                                                   const NodeId& node) {
  using Entry = PersistentMap<ServicePointer>::Entry;
  std::vector<std::string> keys;
  after.forEachChangeSince(before, [&](const Entry*, const Entry* to) {
    if (to != nullptr && std::ranges::count(to->value->formerNodes, node) > 0) keys.push_back(to->key);
  });
  return keys;
}

}  // namespace clusterkit
