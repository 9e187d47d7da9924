// Writes a call of the copy, open or drop hook as the event that a sink receives. The functions are pure.
#pragma once

#include <string>

#include "application/call_schedule.hpp"
#include "events/abi_event.hpp"

namespace clusterkit {

// `seq` numbers the calls of one sink. The event's id is the same for all attempts of a call, and differs
// from that of any other call in the cluster.
FlatEvent callEvent(const ClusterState& state, MemberId self, const HookCall& call, std::uint64_t seq,
                    WallTime now);

// Returns a text such as "copy of partition-3 from node-1".
std::string describeCall(const ClusterState& state, const HookCall& call);

}  // namespace clusterkit
