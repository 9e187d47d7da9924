#include "simulation/engine/engine_plan.hpp"

namespace clusterkit::sim {

using namespace std::chrono_literals;

std::string_view name(EngineFault fault) {
  switch (fault) {
    case EngineFault::Weather: return "etcd-weather";
    case EngineFault::Outage: return "etcd-outage";
    case EngineFault::CutOff: return "etcd-cut-off";
    case EngineFault::EndLease: return "etcd-end-lease";
    case EngineFault::Full: return "etcd-full";
    case EngineFault::Deny: return "etcd-deny";
    case EngineFault::SilentWatch: return "etcd-silent-watch";
  }
  return "?";
}

EnginePlan::EnginePlan(std::uint64_t seed) {
  Dice dice(seed ^ 0x656e6769u);
  settings.lease = std::chrono::seconds(dice.between(1, 2));
  settings.snapshotEntries = dice.oneIn(4) ? 10'000 : dice.between(10, 60);
  // The log keeps 4 KiB for keys and conditions. With little more, most commands go in parts.
  if (dice.oneIn(2))
    limits.transactionBytes = 4096 + (dice.oneIn(3) ? dice.between(60, 150) : dice.between(300, 4000));
  for (std::size_t fault = 0; fault < kEngineFaults; ++fault)
    if (dice.oneIn(2)) faults.push_back(static_cast<EngineFault>(fault));
  const auto percent = [&](std::uint64_t most) {
    return static_cast<std::uint32_t>(dice.oneIn(3) ? 0 : dice.below(most + 1));
  };
  weather.delayMax = dice.between(Duration(1ms), dice.oneIn(3) ? Duration(60ms) : Duration(5ms));
  weather.timeout = dice.between(Duration(20ms), Duration(400ms));
  weather.refusedPercent = percent(15);
  weather.lostPercent = percent(15);
  weather.latePercent = percent(15);
  weather.lateMax = dice.oneIn(2) ? Duration(30ms) : Duration(3s);
  weather.watchBreakPercent = percent(20);
  betweenFaultsMax = dice.between(Duration(300ms), Duration(3s));
  rewinds = dice.oneIn(4);
}

}  // namespace clusterkit::sim
