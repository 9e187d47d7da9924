// User events as Consul's clients read them. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "base/json_text.hpp"
#include "cluster/consul/user_event.hpp"

namespace clusterkit::consul {

// 32 hex digits in five groups.
std::string uuidOfHalves(std::uint64_t upper, std::uint64_t lower);

// Clients take the two halves of an event's ID, joined by exclusive or, for its index, and find their place in a list by
// it. The ID that they get is made so that this is the event's place in the log: unlike a hash, it only rises.
void writeUserEvent(JsonText& json, const UserEvent& event);

}  // namespace clusterkit::consul
