// A template is a prepared query for all names that begin with its own. Its texts have placeholders for parts of the name.
#pragma once

#include <string_view>

#include "cluster/consul/prepared_query.hpp"

namespace clusterkit::discovery {

// The query that the template is for this name. Throws std::invalid_argument with one line when the regular expression or
// a placeholder is wrong. That depends on the template alone, so a call with the template's own name checks it.
PreparedQuery fillTemplate(PreparedQuery query, std::string_view name);

}  // namespace clusterkit::discovery
