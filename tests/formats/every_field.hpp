// Records in which no field has its default value, so that a test notices a field that is lost or confused
// with another. Released versions have written these records, so never change one. For a new field or kind,
// append a new record.
#pragma once

#include <vector>

#include "cluster/model/event.hpp"
#include "formats/history.hpp"

namespace clusterkit::formats {

// Returns every kind of command, each applied at least once with all its fields. The last state has every
// kind of record that a snapshot can have.
History everyCommand();

// Returns every kind of event that a state keeps.
std::vector<ClusterEvent> everyEvent();

// Returns a node with two services, tags and meta entries. `directory` numbers the data directories of one
// node.
NodeSpec fullSpec(std::uint32_t node, std::uint32_t directory = 1);

}  // namespace clusterkit::formats
