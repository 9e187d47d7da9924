#include "consul/event_handler.hpp"

#include "consul/reads.hpp"
#include "consul/wire/user_events.hpp"
#include "consul/writes.hpp"
#include "os/random.hpp"

namespace clusterkit::consul {

void EventHandler::addTo(http::Router& router) {
  router.add({http::Method::put, "/v1/event/fire/{name...}", http::RequiredAccess::write(AccessArea::Events),
              kMaxUserEventBytes, [this](http::Call& call) { fire(call); }});
  router.add({http::Method::get, "/v1/event/list", http::RequiredAccess::read(AccessArea::Events), 0,
              [this](http::Call& call) { list(call); }});
}

void EventHandler::fire(http::Call& call) const {
  const Parameters parameters(call.request.query);
  const UserEvent event{hex64(random64()),
                        call.path[0],
                        std::string(call.request.body),
                        parameters.text("node"),
                        parameters.text("service"),
                        parameters.text("tag")};
  requireValidFilters(event);
  propose(api_, call, FireUserEvent{event}, [event](const Outcome& outcome) {
    if (!outcome.applied()) throw http::RequestError(http::errorOf(outcome));
    UserEvent fired = event;
    fired.firedAt = outcome.index;
    JsonText json;
    writeUserEvent(json, fired);
    return http::jsonResponse(json.take());
  });
}

// The index is that of the last event of the list.
void EventHandler::list(http::Call& call) {
  const Parameters parameters(call.request.query);
  const auto forListed = [this, name = parameters.text("name"), self = api_.local.node().id](
                             const ClusterState& state, const auto& use) {
    const auto events = inbox_.eventsIn(state, self);
    for (const UserEvent& event : *events)
      if (name.empty() || event.name == name) use(event);
  };
  const auto index = [forListed](const ClusterState& state) {
    LogIndex last;
    forListed(state, [&last](const UserEvent& event) { last = event.firedAt; });
    return last;
  };
  respondToRead(api_, call, parameters,
                {interestIn({http::Topic::UserEvents}), index, [forListed](const ClusterState& state) {
                   JsonText json;
                   json.beginArray();
                   forListed(state, [&json](const UserEvent& event) { writeUserEvent(json, event); });
                   return http::jsonResponse(json.endArray().take());
                 }});
}

}  // namespace clusterkit::consul
