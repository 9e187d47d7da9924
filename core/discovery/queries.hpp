// Finds and executes prepared queries. The functions are pure.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "cluster/model/services.hpp"
#include "discovery/order.hpp"

namespace clusterkit::discovery {

// Finds a query by its id, or else by its name. Failing that, fills in the template with the longest name
// that is a prefix of `name`. A template is not found by its id. Returns nothing if no query matches. Throws
// std::invalid_argument as fillTemplate() does.
std::optional<PreparedQuery> findQuery(const ClusterState& state, std::string_view name);

struct QueryResult {
  ServiceView instance;  // Its status excludes the checks that the query ignores.
  Standing standing;
};
// Returns the matching instances, sorted by standsBefore(). `self` is the node that serves the request, which
// "_agent" in the query's `near` refers to.
std::vector<QueryResult> executeQuery(const ClusterState& state, const PreparedQuery& query,
                                      std::string_view self);

}  // namespace clusterkit::discovery
