// GETs: the headers that clients follow, and blocking queries, which wait until there is something new. One that waits costs
// a connection, not a thread.
#pragma once

#include <functional>
#include <optional>

#include "api/common/router.hpp"
#include "consul/wire/parameters.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

// What a GET reads. The functions are called on the HTTP loop or its render thread, one at a time and possibly many times,
// and outlive the call.
struct Subject {
  // Of its last change. Cheap: asked for every waiting client after each change of the cluster.
  std::function<LogIndex(const ClusterState&)> index;
  std::function<http::Response(const ClusterState&)> answer;
  // The rest is optional, and only for lists. If either returns true, that step is left to the render thread.
  std::function<bool(const ClusterState&)> answerIsSlow = {};
  std::function<bool(const ClusterState&)> indexIsSlow = {};
  // Returns the response if it has been written before. It is asked first.
  std::function<std::optional<http::Response>(const ClusterState&)> cached = {};
};

void answerRead(const facade::Cluster& api, http::Call& call, const Parameters& parameters, Subject subject);

// For what is no part of the replicated state.
inline LogIndex lastChange(const ClusterState& state) { return state.appliedIndex; }

}  // namespace clusterkit::consul
