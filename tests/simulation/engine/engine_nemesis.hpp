// Injects engine faults, in addition to the Nemesis's node, network and disk faults. Each ends by itself.
#pragma once

#include <array>

#include "simulation/cluster.hpp"
#include "simulation/engine/engine_plan.hpp"

namespace clusterkit::sim {

class EngineNemesis {
 public:
  EngineNemesis(Cluster& cluster, const EnginePlan& plan);
  EngineNemesis(const EngineNemesis&) = delete;
  EngineNemesis& operator=(const EngineNemesis&) = delete;

  void begin();
  void heal();

  using Counts = std::array<std::size_t, kEngineFaults>;
  const Counts& injected() const { return injected_; }

 private:
  void turn();
  void harm(EngineFault fault);
  void drawWeather();

  Cluster& cluster_;
  const EnginePlan& plan_;
  FakeEtcd& etcd_;
  Dice dice_;
  Counts injected_{};
  bool healed_ = false;
};

}  // namespace clusterkit::sim
