#include "controller/leases/value_deadlines.hpp"

#include <utility>

namespace clusterkit {
namespace {

// These are the limits of one ExpireValues command.
constexpr std::size_t kMaxValues = 1000, kMaxBytes = 48 * 1024;
constexpr std::size_t kBytesBesideAKey = 20;
constexpr std::size_t kValuesPerScan = 4096;

}  // namespace

void ValueDeadlines::onState(const ClusterState& state,
                             std::span<const std::shared_ptr<const ClusterEvent>> events, MonotonicTime now) {
  const bool follows =
      std::exchange(nextEvent_, state.nextEvent).value + events.size() == state.nextEvent.value;
  if (!follows || state.valueTtls.empty()) {
    deadlines_.clear();
    scanFrom_.emplace();
    scanStart_ = now;
    return scanMore(state);
  }
  for (const auto& event : events) {
    const auto* change = std::get_if<ValueChange>(&event->body);
    if (change == nullptr) continue;
    if (const ValueTtl* lives = state.valueTtls.find(change->key))
      deadlines_.set(change->key, now + lives->ttl);
    else
      deadlines_.erase(change->key);
  }
}

// A value that was written since the scan began already has a later deadline.
void ValueDeadlines::scanMore(const ClusterState& state) {
  if (!scanFrom_) return;
  auto at = state.valueTtls.from(*scanFrom_);
  for (std::size_t count = 0; at && count < kValuesPerScan; ++at, ++count)
    if (!deadlines_.find(at->key)) deadlines_.set(at->key, scanStart_ + at->value.ttl);
  scanFrom_ = at ? std::optional(at->key) : std::nullopt;
}

ExpireValues ValueDeadlines::takeDue(const ClusterState& state, MonotonicTime now) {
  ExpireValues due;
  for (std::size_t bytes = 0; due.values.size() < kMaxValues && bytes < kMaxBytes;) {
    std::optional<std::string> key = deadlines_.takeDue(now);
    if (!key) break;
    bytes += key->size() + kBytesBesideAKey;
    if (const StoredValue* value = state.findValue(*key))
      due.values.push_back({*std::move(key), value->version});
  }
  return due;
}

void ValueDeadlines::putBack(const ClusterState& state, const ExpireValues& taken, MonotonicTime again) {
  for (const auto& [key, version] : taken.values)
    if (const StoredValue* value = state.findValue(key); value && value->version == version)
      deadlines_.set(key, again);
}

}  // namespace clusterkit
