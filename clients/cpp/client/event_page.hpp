// What one answer to GET /v1/events tells. Pure.
#pragma once

#include <clusterkit/hooks.hpp>
#include <string_view>
#include <vector>

#include "http/client/http_client.hpp"

namespace clusterkit {

struct EventPage {
  std::vector<NodeEvent> events;
  EventSeq last;  // where to go on: no later event was looked at
};

// `since` is what was asked for. An answer 410 is a page with one event, a gap up to the oldest one that is kept. Throws
// http::RequestError when it is no such answer.
EventPage parsePage(const http::ClientAnswer& answer, EventSeq since);

}  // namespace clusterkit
