// Prepared queries: from a name to its query, and from a query to its instances.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "cluster/model/services.hpp"
#include "discovery/order.hpp"

namespace clusterkit::discovery {

// By its id, else by its name, else the template with the longest name that `name` begins with, filled in. A template is
// not found by its id. Throws what fillTemplate() throws.
std::optional<PreparedQuery> findQuery(const ClusterState& state, std::string_view name);

struct QueryResult {
  ServiceView instance;  // its status is without the checks that the query ignores
  Standing standing;
};
// Ordered by standsBefore(). `self`: the node that is asked, which "_agent" stands for.
std::vector<QueryResult> executeQuery(const ClusterState& state, const PreparedQuery& query,
                                      std::string_view self);

}  // namespace clusterkit::discovery
