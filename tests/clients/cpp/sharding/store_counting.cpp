// The counters of a StoreWorld.
#include "clients/cpp/sharding/store_world.hpp"

namespace clusterkit {

using namespace std::chrono_literals;

void StoreWorld::counterTurn() {
  if (peace_ || plan_.counters == 0) return;
  const std::string key = "counter-" + std::to_string(below(plan_.counters));
  const MemberId member(1 + below(nodes_.size()));
  counters_.increment(key, member, chance(plan_.hastyUpdates) ? Duration(100ms) : Duration(10s));
  scheduler_.after(upTo(120ms), [this] { counterTurn(); });
}

std::string StoreWorld::checkCounters() {
  for (std::uint32_t number = 0; number < plan_.counters; ++number) {
    const std::string key = "counter-" + std::to_string(number);
    const auto wrong = std::make_shared<std::string>("nobody can read " + key);
    SimulatedStore& primary = store(store(MemberId(1)).rules().primaryOf(key));
    primary.rules().read(key, now() + 5s, [this, key, wrong](const StoreResult& result) {
      if (result.code == StoreResult::Code::Done)
        *wrong = counters_.check(key, result.value.value_or(VersionedValue()).bytes.value_or(""));
    });
    scheduler_.runUntil([&wrong] { return wrong->empty(); }, 5s);
    if (!wrong->empty()) return *wrong;
  }
  return {};
}

}  // namespace clusterkit
