// Parses a response to GET /v1/events.
#pragma once

#include <clusterkit/hooks.hpp>
#include <string_view>
#include <vector>

#include "http/client/http_client.hpp"

namespace clusterkit {

struct EventPage {
  std::vector<NodeEvent> events;
  // The next request continues after this event. The node has looked at no later one.
  EventSeq last;
};

// Parses the response to a request for the events after `since`. A 410 becomes a page with one "gap" event,
// which reaches up to the oldest retained event. Throws JsonError if the response is malformed.
EventPage parsePage(const http::ClientAnswer& response, EventSeq since);

}  // namespace clusterkit
