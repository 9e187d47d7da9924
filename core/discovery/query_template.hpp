// A template is a prepared query that serves all names that begin with its own name. Its fields may contain
// placeholders for parts of the requested name.
#pragma once

#include <string_view>

#include "cluster/consul/prepared_query.hpp"

namespace clusterkit::discovery {

// Returns the query with its placeholders filled in for `name`. Throws std::invalid_argument with a one-line
// message if the regular expression or a placeholder is invalid. That depends only on the template, so a call
// with the template's own name validates it.
PreparedQuery fillTemplate(PreparedQuery query, std::string_view name);

}  // namespace clusterkit::discovery
