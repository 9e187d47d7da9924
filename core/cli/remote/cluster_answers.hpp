// Asks the nodes of a cluster what `clusterkit check` looks at.
#pragma once

#include "cli/remote/diagnosis.hpp"
#include "http/client/http_client.hpp"

namespace clusterkit::cli {

// `client`: of any node. The others are asked at their addresses in its list, several at a time; those that do not
// answer are in the result with the reason. Throws what the client throws when this one does not answer.
ClusterAnswer askCluster(http::HttpClient& client);

}  // namespace clusterkit::cli
