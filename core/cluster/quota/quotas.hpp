// The limits on the total weight (weights.hpp) and the number of each kind of record. The quota of values is
// in apply_values.cpp.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "cluster/model/state.hpp"

namespace clusterkit {

// Below this level, quotas refuse nothing. A cluster that is above a quota when it reaches the level keeps
// its records.
inline constexpr FeatureLevel kQuotaLevel = 2;
// The limit for the message of a refusal that is kept for idempotent retries. Such a message may quote the
// request.
inline constexpr std::size_t kMaxRememberedMessageBytes = 2048;
inline constexpr std::size_t kMaxTokens = 10'000, kMaxLeaderSinks = 256;

struct Quota {
  std::string_view of;       // This names the records in messages, such as "services".
  std::string_view setting;  // This setting changes the limit. It is empty if none does.
  std::uint64_t used = 0, most = 0;

  bool hasRoom(std::uint64_t bytes) const { return used + bytes <= most; }
};
Quota serviceQuota(const ClusterState& state);  // Parked services count too.
Quota sessionQuota(const ClusterState& state);
Quota lockQuota(const ClusterState& state);
Quota tokenQuota(const ClusterState& state);
Quota queryQuota(const ClusterState& state);
std::array<Quota, 5> allQuotas(const ClusterState& state);

// A CountLimit is the number of records of one kind that the whole cluster may have. No setting changes it.
struct CountLimit {
  std::string_view of;
  std::uint64_t count = 0, limit = 0;
};
CountLimit leaderSinkLimit(const ClusterState& state);  // It counts the sinks that have a cursor.
std::array<CountLimit, 9> allCountLimits(const ClusterState& state);

// Returns the refusal if changing a weight from `before` to `after` would exceed `quota`, and otherwise
// nullopt. A weight that does not grow is never refused.
std::optional<Outcome> beyondQuota(const ClusterState& state, const Quota& quota, std::uint64_t before,
                                   std::uint64_t after);

// Returns how many bytes the events may take after a command, if they took `before` bytes before it. Events
// are never refused: the oldest are dropped instead.
std::uint64_t roomForEvents(const ClusterState& state, std::uint64_t before);

}  // namespace clusterkit
