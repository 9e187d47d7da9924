// Prepared queries in Consul's format. The functions are pure.
#pragma once

#include <string_view>

#include "base/json_text.hpp"
#include "cluster/consul/prepared_query.hpp"

namespace clusterkit::consul {

// Parses a query. Throws RequestError or JsonError for invalid input, including a field that is unknown or
// could have no effect. The placeholders of a template are not checked.
PreparedQuery parsePreparedQuery(std::string_view body);
// Throws RequestError for "_ip", which is not supported.
void requireKnownNear(std::string_view near);

void writePreparedQuery(JsonText& json, const PreparedQuery& query);

}  // namespace clusterkit::consul
