// What a seed draws for a cluster on the consensus "etcd", beside the rest of its Plan.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "log/settings.hpp"
#include "simulation/engine/fake_etcd.hpp"

namespace clusterkit::sim {

enum class EngineFault : std::uint8_t {
  Weather,   // lost responses, late requests, refusals and broken watches are drawn anew
  Outage,    // for all nodes
  CutOff,    // one node, mostly the leader
  EndLease,  // before its time
  Full,
  Deny,
  SilentWatch,  // no change is told, and no watch breaks
};
constexpr std::size_t kEngineFaults = static_cast<std::size_t>(EngineFault::SilentWatch) + 1;
std::string_view name(EngineFault fault);

struct EnginePlan {
  explicit EnginePlan(std::uint64_t seed);

  etcd::LogSettings settings;
  etcd::EngineLimits limits;
  std::vector<EngineFault> faults;
  EngineWeather weather;  // the worst of it
  Duration betweenFaultsMax{};
  bool rewinds = false;  // at the end of the run
};

}  // namespace clusterkit::sim
