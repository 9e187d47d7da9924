// GETs: the headers that clients follow, and blocking queries, which wait until there is something new. One that waits costs
// a connection, not a thread.
#pragma once

#include <functional>

#include "api/common/router.hpp"
#include "consul/wire/parameters.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

// What a GET reads. Both functions are called on the HTTP loop, possibly many times, and outlive the call.
struct Subject {
  // Of its last change. Cheap: asked for every waiting client after each change of the cluster.
  std::function<LogIndex(const ClusterState&)> index;
  std::function<http::Response(const ClusterState&)> answer;
};

void answerRead(const facade::Cluster& api, http::Call& call, const Parameters& parameters, Subject subject);

// For what is no part of the replicated state.
inline LogIndex lastChange(const ClusterState& state) { return state.appliedIndex; }

}  // namespace clusterkit::consul
