// What a simulated node's sinks and their dead letters share.
#pragma once

#include "runtime/event_loop.hpp"
#include "simulation/invariants/witness.hpp"
#include "simulation/world/dice.hpp"
#include "simulation/world/power.hpp"

namespace clusterkit::sim {

// What sinks need of their node and their simulation; outlives them.
struct SinkParts {
  MemberId member;
  EventLoop& loop;
  Power& power;
  Dice& dice;
  Witness& witness;
  const bool& calm;  // no sink fails any more, and every letter is kept
};

}  // namespace clusterkit::sim
