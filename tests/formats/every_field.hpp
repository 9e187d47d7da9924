// Records in which no field has its default value, so that a field that is lost or mixed up with another one
// shows. Released versions have written them: change no record that is here. A new field or kind gets a new
// record behind the last one.
#pragma once

#include <vector>

#include "cluster/model/event.hpp"
#include "formats/history.hpp"

namespace clusterkit::formats {

// Every kind of command, each applied at least once with all its fields. The last state has every kind of
// record that a snapshot can have.
History everyCommand();

// Every kind of event that a state keeps.
std::vector<ClusterEvent> everyEvent();

// With two services, tags and meta entries. `folder` tells the data folders of one node apart.
NodeSpec fullSpec(std::uint32_t node, std::uint32_t folder = 1);

}  // namespace clusterkit::formats
