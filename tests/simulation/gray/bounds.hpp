// Computes what the cluster must achieve during a fault. All limits of a gray run follow from its plan alone.
#pragma once

#include <cstdint>
#include <optional>

#include "simulation/gray/gray_plan.hpp"

namespace clusterkit::sim {

// Times count from the start of the fault, or from the crash of the leader.
struct Bounds {
  Duration recovery{};      // Requests at healthy nodes may wait until this time has passed.
  Duration latency{};       // After the recovery, each one completes within this time, retries included.
  std::uint64_t terms = 0;  // The term may rise by this much. With 0, the leader must stay.
  std::optional<Duration> replacement = {};  // Another node leads after this time at the latest.
  bool mayKeepTerm = false;                  // `replacement` applies only once the leader has lost its term.
  // From the start, each renewal of a session completes within this time.
  std::optional<Duration> renewal = {};
  // A small write may reach a new leader before any large one is lost, so the wait for a stall starts again
  // with that leader.
  bool smallWritesGetThrough = false;
  bool victimsAreCutOff = false;  // No read can complete at a victim, whether a client tries or not.
  bool leasesSurvive = true;
};

Bounds boundsUnderFault(const GrayPlan& plan);
Bounds boundsAfterCrash(const GrayPlan& plan);

}  // namespace clusterkit::sim
