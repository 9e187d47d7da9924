// Events as the bytes that the state and its snapshots keep. The id is not in them: it follows from the
// cluster and the number.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "cluster/model/event.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

std::string encodeEvent(const ClusterEvent& event);
// False for what is no record of an event that this version knows.
bool readEvent(std::string_view record, ClusterEvent& out);
// Of what encodeEvent has made; throws std::logic_error for anything else.
ClusterEvent decodeEvent(std::string_view record);
// Read anew from its record; null when it is not kept.
std::shared_ptr<const ClusterEvent> findEvent(const ClusterState& state, EventSeq seq);
// Works like findEvent(), but also finds the rare events that have left the window.
std::shared_ptr<const ClusterEvent> findRetainedEvent(const ClusterState& state, EventSeq seq);

}  // namespace clusterkit
