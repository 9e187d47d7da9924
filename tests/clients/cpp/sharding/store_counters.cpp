#include "clients/cpp/sharding/store_counters.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

std::string tallyOf(std::size_t number) { return '[' + std::to_string(number) + ']'; }

}  // namespace

void StoreCounters::increment(const std::string& key, MemberId member, Duration timeout, int redirects) {
  SimulatedStore* store = around_.storeOf(member);
  if (store == nullptr) return;
  const std::size_t number = increments_.size();
  increments_.push_back({key});
  const auto add = [this, number](const std::optional<std::string>& value) {
    ++increments_[number].calls;
    return value.value_or("") + tallyOf(number);
  };
  store->rules().update(key, add, around_.scheduler().now() + timeout, [=, this](const StoreResult& result) {
    increments_[number].code = result.code;
    increments_[number].result = result.value.value_or(VersionedValue()).bytes.value_or("");
    if (result.code == StoreResult::Code::NotPrimary && result.primary && redirects > 0)
      around_.scheduler().after(around_.delay(),
                                [=, this] { increment(key, result.primary, timeout, redirects - 1); });
  });
}

std::string StoreCounters::check(const std::string& key, const std::string& finalValue) const {
  for (std::size_t number = 0; number < increments_.size(); ++number) {
    const Increment& one = increments_[number];
    if (one.key != key) continue;
    const std::string tally = tallyOf(number), name = "increment " + tally + " of " + key;
    const std::size_t at = finalValue.find(tally);
    if (one.calls > 1 || at != finalValue.rfind(tally)) return name + " ran twice";
    if (one.code == StoreResult::Code::Done) {
      if (!one.result.ends_with(tally) || !finalValue.starts_with(one.result)) return name + " is lost";
    } else if (one.code != StoreResult::Code::Unknown && at != std::string::npos) {
      return name + " was refused, but took effect";
    }
  }
  return {};
}

std::size_t StoreCounters::countOf(StoreResult::Code code) const {
  return static_cast<std::size_t>(std::ranges::count(increments_, code, &Increment::code));
}

}  // namespace clusterkit
