// Values that expire. The state stores only each value's TTL, in a separate collection, so values without a
// TTL cost nothing extra. Every node measures the time on its monotonic clock, and the leader deletes what
// has expired.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/persistent_map.hpp"
#include "cluster/fields/record_fields.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

struct ApplyStep;
struct Outcome;

inline constexpr Duration kMinValueTtl = std::chrono::milliseconds(1);
inline constexpr Duration kMaxValueTtl = std::chrono::hours(365 * 24);
constexpr bool isValueTtl(Duration ttl) { return ttl >= kMinValueTtl && ttl <= kMaxValueTtl; }

// A ValueTtl is stored under the key of its value. Every write of the value replaces or removes it.
struct ValueTtl {
  Duration ttl{};
};
// Returns what a TTL adds to its value's share of the value quota. It covers the record, and the deadline
// that each node keeps.
constexpr std::uint64_t ttlWeight(std::string_view key) { return key.size() + 256; }
inline std::uint64_t weightOf(const PersistentMap<ValueTtl>::Entry& entry) { return ttlWeight(entry.key); }

struct ExpiredValue {
  std::string key;
  std::uint64_t version = 0;  // The value is kept if it has another version by now.
};

// ExpireValues deletes values whose TTL has passed. Only the leader proposes it.
struct ExpireValues {
  static constexpr std::string_view name = "expire_values";
  static constexpr std::uint32_t since = 2;
  std::vector<ExpiredValue> values;
};
Outcome applyBody(ApplyStep& step, const ExpireValues& command);

namespace fields {

auto tableOf(Type<ValueTtl>) -> Table<Varint<2, &ValueTtl::ttl>>;
auto tableOf(Type<ExpiredValue>) -> Table<Data<1, &ExpiredValue::key>, Varint<2, &ExpiredValue::version>>;
auto tableOf(Type<ExpireValues>) -> Table<Message<1, &ExpireValues::values>>;

}  // namespace fields
}  // namespace clusterkit
