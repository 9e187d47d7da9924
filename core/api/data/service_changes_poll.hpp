// Serves GET /v1/services/{name}?changes=true.
#pragma once

#include "api/common/backends.hpp"
#include "api/common/router.hpp"
#include "api/common/shared_responses.hpp"
#include "api/data/service_watch.hpp"

namespace clusterkit::http {

// ServiceChanges belongs to one HTTP loop and its render thread, and shares the bodies among their watchers.
// `api` and `lists`, the cache for full lists, must outlive it, and it must outlive its requests.
class ServiceChanges {
 public:
  ServiceChanges(const Cluster& api, SharedResponses& lists) : api_(api), lists_(lists) {}

  // Responds as soon as the watch has news, and after `wait` at the latest.
  void serve(Call& call, ServiceWatch watch, Duration wait);

 private:
  class Poll;
  // A delta is useless after the next change. In a small cache of their own, deltas displace no list.
  static constexpr std::size_t kDeltaBudget = 2 * 1024 * 1024;

  const Cluster& api_;
  SharedResponses& lists_;
  SharedResponses deltas_{kDeltaBudget};
};

}  // namespace clusterkit::http
