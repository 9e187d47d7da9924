// The request and the response of POST /v1/kv.
#pragma once

#include <string>
#include <vector>

#include "base/json_body.hpp"
#include "cluster/model/access_rules.hpp"
#include "cluster/model/outcome.hpp"
#include "cluster/values/transaction.hpp"

namespace clusterkit::http {

// Throws RequestError or JsonError for a body that no state would take.
ChangeValues transactionIn(const JsonBody& body);
// One for each condition and operation.
std::vector<AccessRule> rulesFor(const ChangeValues& transaction);
// Precondition: the outcome has a result for each operation.
std::string resultsJson(const std::vector<ValueOperation>& operations, const Outcome& outcome);

}  // namespace clusterkit::http
