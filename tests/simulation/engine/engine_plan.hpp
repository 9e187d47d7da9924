// The part of a seed's plan that applies only to a cluster with the consensus "etcd".
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "log/settings.hpp"
#include "simulation/engine/fake_etcd.hpp"

namespace clusterkit::sim {

enum class EngineFault : std::uint8_t {
  Weather,   // The rates of lost responses, late requests, refusals and broken watches are drawn again.
  Outage,    // No node reaches the engine.
  CutOff,    // One node, usually the leader, cannot reach the engine.
  EndLease,  // A lease expires early.
  Full,
  Deny,
  SilentWatch,  // Watches report no change, and do not break.
};
constexpr std::size_t kEngineFaults = static_cast<std::size_t>(EngineFault::SilentWatch) + 1;
std::string_view name(EngineFault fault);

struct EnginePlan {
  explicit EnginePlan(std::uint64_t seed);

  etcd::LogSettings settings;
  etcd::EngineLimits limits;
  std::vector<EngineFault> faults;
  EngineWeather weather;  // These are the worst conditions of the run.
  Duration betweenFaultsMax{};
  bool rewinds = false;  // The engine is restored from a backup at the end of the run.
};

}  // namespace clusterkit::sim
