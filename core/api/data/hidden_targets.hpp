// Responses hide the credentials and the query of a check's URL, so a client that reads an instance and
// registers it again sends placeholders. This module replaces them with the stored values.
#pragma once

#include "api/common/router.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit::http {

// Takes each hidden target from the same check of the instance with the same name and ID: the one on
// `service.node` if it has that check, and otherwise those on other nodes. A secret goes only to the server
// and path for which it was registered. Unless there is exactly one such target, the placeholders stay,
// because a server that ignores them passes the check.
//
// Call it from an endpoint, before that has any effect: it may require a current state (endpoint_call.hpp).
void restoreHiddenTargets(const ClusterState& state, const Call& call, ServiceRecord& service);

}  // namespace clusterkit::http
