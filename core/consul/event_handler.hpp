// /v1/event: messages of clients to the programs that watch at other nodes.
#pragma once

#include "api/common/router.hpp"
#include "consul/event_inbox.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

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
