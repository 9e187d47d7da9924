#include "simulation/engine/engine_nemesis.hpp"

#include <iterator>
#include <utility>

namespace clusterkit::sim {

EngineNemesis::EngineNemesis(Cluster& cluster, const EnginePlan& plan)
    : cluster_(cluster), plan_(plan), etcd_(*cluster.etcd()), dice_(cluster.plan().seed ^ 0x6e656d65u) {}

void EngineNemesis::begin() {
  drawWeather();
  turn();
}

void EngineNemesis::turn() {
  cluster_.scheduler().after(dice_.between(Duration(1), plan_.betweenFaultsMax), [this] {
    if (healed_ || plan_.faults.empty()) return;
    harm(dice_.pick(plan_.faults));
    turn();
  });
}

void EngineNemesis::harm(EngineFault fault) {
  ++injected_[static_cast<std::size_t>(fault)];
  const SimNode* leader = cluster_.leader();
  const MemberId member =
      leader != nullptr && !dice_.oneIn(3) ? leader->member() : dice_.pick(cluster_.members());
  cluster_.trace().note(Step::Fault, kFaults + static_cast<std::uint64_t>(fault), member.value);
  const Duration lease = plan_.settings.lease;
  const auto later = [&](Task endFault) {
    cluster_.scheduler().after(dice_.between(Duration(1), dice_.oneIn(2) ? lease / 2 : 2 * lease),
                               std::move(endFault));
  };
  switch (fault) {
    case EngineFault::Weather: return drawWeather();
    case EngineFault::Outage: etcd_.setAway(true); return later([this] { etcd_.setAway(false); });
    case EngineFault::CutOff:
      etcd_.cutOff.insert(member);
      return later([this, member] { etcd_.cutOff.erase(member); });
    case EngineFault::EndLease:
      if (const auto& leases = etcd_.data().leases; !leases.empty())
        etcd_.revoke(
            std::next(leases.begin(), static_cast<std::ptrdiff_t>(dice_.below(leases.size())))->first);
      return;
    case EngineFault::Full: etcd_.fill(dice_.oneIn(2)); return later([this] { etcd_.makeRoom(); });
    case EngineFault::Deny: etcd_.denies = true; return later([this] { etcd_.denies = false; });
    case EngineFault::SilentWatch:
      etcd_.silentWatches = true;
      return later([this] { etcd_.silentWatches = false; });
  }
}

void EngineNemesis::drawWeather() {
  const auto upTo = [this](std::uint32_t most) { return static_cast<std::uint32_t>(dice_.below(most + 1)); };
  EngineWeather& weather = etcd_.weather = plan_.weather;
  for (std::uint32_t* percent :
       {&weather.refusedPercent, &weather.lostPercent, &weather.latePercent, &weather.watchBreakPercent})
    *percent = upTo(*percent);
}

void EngineNemesis::heal() {
  healed_ = true;
  etcd_.weather = {};
  etcd_.setAway(false);
  etcd_.cutOff.clear();
  etcd_.makeRoom();
  etcd_.denies = etcd_.silentWatches = false;
}

}  // namespace clusterkit::sim
