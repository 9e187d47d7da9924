#include "consul/event_inbox.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "consul/wire/errors.hpp"
#include "http/common/errors.hpp"
#include "pattern/pattern.hpp"

namespace clusterkit::consul {
namespace {

// Names and tags match case-insensitively.
Pattern eventFilter(const char* kind, const std::string& expression) {
  try {
    return Pattern(expression, Pattern::Case::Any);
  } catch (const std::invalid_argument& error) {
    http::refuseRequest("Invalid " + std::string(kind) + " filter: error parsing regexp: " + error.what());
  }
}

// A service matches by its name or its id, if the node had it when the event was fired.
bool isEventFor(const ClusterState& state, std::string_view node, const UserEvent& event) {
  if (!event.nodeFilter.empty() && !eventFilter("node", event.nodeFilter).foundIn(node)) return false;
  if (event.serviceFilter.empty()) return true;
  const Pattern names = eventFilter("service", event.serviceFilter),
                tags = eventFilter("tag", event.tagFilter);
  const auto isWanted = [&tags](const std::string& tag) { return tags.foundIn(tag); };
  const std::string prefix = keyOnNode(node, "");
  for (auto at = state.services.after(prefix); at && at->key.starts_with(prefix); ++at) {
    const ServiceSpec& spec = at->value->spec;
    if (at->value->createdAt < event.firedAt && (names.foundIn(spec.service) || names.foundIn(spec.id)) &&
        (event.tagFilter.empty() || std::ranges::any_of(spec.tags, isWanted)))
      return true;
  }
  return false;
}

}  // namespace

void requireValidFilters(const UserEvent& event) {
  if (!event.tagFilter.empty() && event.serviceFilter.empty())
    fail("Cannot provide tag filter without service filter");
  eventFilter("node", event.nodeFilter);
  eventFilter("service", event.serviceFilter);
  eventFilter("tag", event.tagFilter);
}

std::shared_ptr<const EventInbox::Events> EventInbox::eventsIn(const ClusterState& state,
                                                               std::string_view node) {
  const std::lock_guard lock(mutex_);
  if (state.userEvents.hash() == hash_) return events_;
  Events events;
  std::set<std::string> taken, passedOver;
  for (const auto& entry : state.userEvents) {
    const UserEvent& event = entry.value;
    const bool takes =
        taken_.contains(event.id) || (!passedOver_.contains(event.id) && isEventFor(state, node, event));
    (takes ? taken : passedOver).insert(event.id);
    if (takes) events.push_back(event);
  }
  taken_ = std::move(taken);
  passedOver_ = std::move(passedOver);
  hash_ = state.userEvents.hash();
  return events_ = std::make_shared<const Events>(std::move(events));
}

}  // namespace clusterkit::consul
