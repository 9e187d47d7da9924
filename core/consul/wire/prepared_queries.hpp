// Prepared queries as Consul's clients write and read them. Pure.
#pragma once

#include <string_view>

#include "base/json_text.hpp"
#include "cluster/consul/prepared_query.hpp"

namespace clusterkit::consul {

// Throws RequestError or JsonError, also for a field that is unknown or could have no effect. The placeholders of a
// template are not checked.
PreparedQuery parsePreparedQuery(std::string_view body);
void requireKnownNear(std::string_view near);

void writePreparedQuery(JsonText& json, const PreparedQuery& query);

}  // namespace clusterkit::consul
