// How many bytes the records of one kind may take together (weights.hpp). Values have apply_values.cpp.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "cluster/model/state.hpp"

namespace clusterkit {

// Below this level quotas refuse nothing. What a cluster has beyond them when it gets there, it keeps.
inline constexpr FeatureLevel kQuotaLevel = 2;
// Of a refusal that is remembered for a repeated request: it may quote the request.
inline constexpr std::size_t kMaxRememberedMessageBytes = 2048;

struct Quota {
  std::string_view of;       // "services"
  std::string_view setting;  // that changes it; empty: none does
  std::uint64_t used = 0, most = 0;

  bool hasRoom(std::uint64_t bytes) const { return used + bytes <= most; }
};
Quota serviceQuota(const ClusterState& state);  // parked services count, too
Quota sessionQuota(const ClusterState& state);
Quota lockQuota(const ClusterState& state);
Quota tokenQuota(const ClusterState& state);
Quota queryQuota(const ClusterState& state);
std::array<Quota, 5> allQuotas(const ClusterState& state);

// Why what had one weight cannot have the other; none: it can. What does not grow always can.
std::optional<Outcome> beyondQuota(const ClusterState& state, const Quota& quota, std::uint64_t before,
                                   std::uint64_t after);

// Events are not refused: the oldest make room. What they may take after a command, when they took `before`.
std::uint64_t roomForEvents(const ClusterState& state, std::uint64_t before);

}  // namespace clusterkit
