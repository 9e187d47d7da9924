// /v1/event: user events, which clients send to programs that watch on other nodes.
#pragma once

#include "api/common/router.hpp"
#include "consul/event_inbox.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

// Its routes run on the HTTP loop. `api` must outlive it.
class EventHandler {
 public:
  explicit EventHandler(const facade::Cluster& api) : api_(api) {}
  void addTo(http::Router& router);

 private:
  void fire(http::Call& call) const;
  void list(http::Call& call);

  const facade::Cluster& api_;
  EventInbox inbox_;
};

}  // namespace clusterkit::consul
