// The request and the response of POST /v1/kv.
#pragma once

#include <string>
#include <vector>

#include "base/json_body.hpp"
#include "cluster/model/access_rules.hpp"
#include "cluster/model/outcome.hpp"
#include "cluster/values/transaction.hpp"

namespace clusterkit::http {

// Parses a transaction. Throws RequestError or JsonError if it is invalid regardless of the state.
ChangeValues parseValueTransaction(const JsonBody& body);
// Returns the required permission for each condition and operation.
std::vector<AccessRule> requiredPermissions(const ChangeValues& transaction);
// Returns the response body. `outcome` must have a result for each operation.
std::string resultsJson(const std::vector<ValueOperation>& operations, const Outcome& outcome);

}  // namespace clusterkit::http
