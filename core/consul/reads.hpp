// Serves GETs with Consul's response headers and blocking queries, which wait for a change. A waiting query
// costs a connection, not a thread.
#pragma once

#include <functional>
#include <initializer_list>
#include <optional>

#include "api/common/router.hpp"
#include "api/common/subjects.hpp"
#include "consul/wire/parameters.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

// Describes what a GET reads. The functions are called on the HTTP loop or its render thread, one at a time
// and possibly many times. They outlive the handler's call.
struct Subject {
  // A blocking query is woken by these subjects, which must cover every change of its response. If there are
  // none, every change of the cluster wakes it.
  http::Interest interest;
  // Returns the index of the last change. It must be cheap, because it is called whenever the query is woken.
  std::function<LogIndex(const ClusterState&)> index;
  std::function<http::Response(const ClusterState&)> answer;
  // The remaining members are optional, and only for lists. If one of these two returns true, that step runs
  // on the render thread.
  std::function<bool(const ClusterState&)> responseIsSlow = {};
  std::function<bool(const ClusterState&)> indexIsSlow = {};
  // Returns the response if it has been written before. It is called before `answer`.
  std::function<std::optional<http::Response>(const ClusterState&)> cached = {};
};

// Returns a Subject::interest for topics that have no names.
http::Interest interestIn(std::initializer_list<http::Topic> topics);

// Responds with `subject` at the consistency that `parameters` request, and waits first if they make it a
// blocking query.
void respondToRead(const facade::Cluster& api, http::Call& call, const Parameters& parameters,
                   Subject subject);

}  // namespace clusterkit::consul
