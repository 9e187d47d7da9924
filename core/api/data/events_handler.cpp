// GET /v1/events: long poll, or server-sent events for those who accept them.
#include <algorithm>
#include <memory>

#include "api/common/api_answers.hpp"
#include "api/common/request_fields.hpp"
#include "api/data/event_cursor.hpp"
#include "api/data/event_poll.hpp"
#include "api/data/event_stream.hpp"
#include "api/data/routes.hpp"
#include "cluster/codec/event_lines.hpp"
#include "http/common/query.hpp"
#include "http/server/accept.hpp"
#include "http/server/ended_stream.hpp"

namespace clusterkit::http {
namespace {

constexpr std::chrono::seconds kDefaultWait{30};
constexpr std::uint64_t kDefaultLimit = 100;
constexpr std::uint64_t kLargestLimit = 1000;

// Where a browser was before it lost its stream; it counts more than `since`, which is still in the address
// that it comes back to.
std::optional<std::uint64_t> lastEventId(const Request& request) {
  const std::string* text = request.headers.find("Last-Event-ID");
  if (text == nullptr) return std::nullopt;
  const auto seq = parseDecimal(*text);
  if (!seq || request.headers.count("Last-Event-ID") > 1)
    throw RequestError(ErrorCode::invalid, "Last-Event-ID must be given once, and be the number of an event",
                       Applied::no);
  return seq;
}

class EventsHandler {
 public:
  explicit EventsHandler(const Cluster& api);
  void addTo(Router& router);

 private:
  void events(Call& call);
  void poll(Call& call, const ClusterState& state, EventCursor cursor, std::size_t limit, Duration wait);
  void stream(Call& call, const ClusterState& state, EventCursor cursor);

  const Cluster& api_;
  EventLines frames_;  // of server-sent events, made of the node's lines
};

EventsHandler::EventsHandler(const Cluster& api)
    : api_(api), frames_([&api](const ClusterEvent& event) {
        return eventFrame(event, *api.reader.eventLines().line(event));
      }) {}

void EventsHandler::addTo(Router& router) {
  router.add({Method::get, "/v1/events", RequiredAccess::read(AccessArea::Events), 0,
              [this](Call& call) { events(call); }});
}

void EventsHandler::events(Call& call) {
  const Query query(call.request.query, {"since", "wait", "types", "limit"});
  auto since = query.number("since");
  const Duration wait = waitIn(query, kDefaultWait);
  const std::uint64_t limit = query.number("limit", kDefaultLimit, 1, kLargestLimit);
  const auto types = query.text("types");
  const EventTypes wanted = types ? EventTypes(*types) : EventTypes();
  const auto state = api_.reader.state();
  const bool streams = asksFor(call.request, kEventStream);
  if (streams && !state->exists()) return call.responder.respond(endedStream("starting"));
  requireCluster(*state);
  const EventSeq newest(state->nextEvent.value - 1);
  if (streams) {
    if (const auto last = lastEventId(call.request)) since = last;
    return stream(call, *state, {since ? EventSeq(*since) : newest, wanted});
  }
  if (!since) return call.responder.respond(historyBounds(*state, {newest, wanted}));
  poll(call, *state, {EventSeq(*since), wanted}, static_cast<std::size_t>(limit), wait);
}

// A request that does not wait only reads the history, which a stalled node can serve, too.
void EventsHandler::poll(Call& call, const ClusterState& state, EventCursor cursor, std::size_t limit,
                         Duration wait) {
  const auto onStall = wait > Duration() ? EventPoll::OnStall::Fail : EventPoll::OnStall::Respond;
  call.responder.poll(
      std::chrono::steady_clock::now() + wait,
      std::make_unique<EventPoll>(api_, cursor, limit, onStall, StreamAuthorization(call, state)));
}

void EventsHandler::stream(Call& call, const ClusterState& state, EventCursor cursor) {
  const bool cut = cursor.last().value + 1 < cursor.types().oldestIn(state).value;
  if (cut && cursor.last() < state.nextEvent) return call.responder.respond(historyCut(state, cursor));
  Response head;
  head.contentType = kEventStream;
  head.body = Body(EventStream::opening(cursor.last()));
  head.with("Vary", "Accept");
  head.with("X-Accel-Buffering", "no");  // nginx would collect events before it passes them on
  head.position = positionOf(state);
  call.responder.stream(std::move(head), std::make_unique<EventStream>(api_, frames_, cursor,
                                                                       StreamAuthorization(call, state)));
}

}  // namespace

void addEventsRoutes(Router& router, const Backends& backends) {
  router.mount<EventsHandler>(backends.cluster);
}

}  // namespace clusterkit::http
