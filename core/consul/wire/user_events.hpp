// User events in Consul's format. The functions are pure.
#pragma once

#include <cstdint>
#include <string>

#include "base/json_text.hpp"
#include "cluster/consul/user_event.hpp"

namespace clusterkit::consul {

// Returns a UUID: 32 hex digits in five groups.
std::string uuidOfHalves(std::uint64_t upper, std::uint64_t lower);

// Clients compute an event's index as the XOR of the two halves of its ID, and use it to find their position
// in a list. The ID is chosen so that this is the event's log index, which, unlike a hash, only increases.
void writeUserEvent(JsonText& json, const UserEvent& event);

}  // namespace clusterkit::consul
