// GET /v1/events: long poll, or server-sent events for those who accept them.
#pragma once

#include "api/common/router.hpp"
#include "api/data/event_cursor.hpp"
#include "cluster/codec/event_lines.hpp"
#include "facade/cluster_api.hpp"

namespace clusterkit::http {

class EventsHandler {
 public:
  explicit EventsHandler(ClusterApi& api);
  void addTo(Router& router);

 private:
  void events(Call& call);
  void stream(Call& call, const ClusterState& state, EventCursor cursor);

  ClusterApi& api_;
  EventLines frames_;  // of server-sent events, made of the node's lines
};

}  // namespace clusterkit::http
