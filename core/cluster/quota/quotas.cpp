#include "cluster/quota/quotas.hpp"

#include <algorithm>
#include <limits>
#include <string>
#include <utility>

#include "cluster/quota/service_quota.hpp"
#include "cluster/quota/watch_mark.hpp"

namespace clusterkit {
namespace {

constexpr std::uint64_t kSmallQuota = 32ull * 1024 * 1024, kLargeQuota = 64ull * 1024 * 1024;
constexpr std::uint64_t kBytesPerEvent = 4096;

}  // namespace

Quota serviceQuota(const ClusterState& state) {
  return {"services", "service_quota",
          state.services.weight() + state.parkedServices.weight() +
              runningChecksWeight(state.level, state.serviceIndex.byCheck.size(), state.services.size()),
          state.facts->serviceQuota()};
}

Quota sessionQuota(const ClusterState& state) {
  return {"sessions", {}, state.sessions.weight(), kSmallQuota};
}

// Each lock is on a value, so a larger value quota also allows more locks.
Quota lockQuota(const ClusterState& state) {
  return {"locks", "value_quota", state.locks.weight(), std::max(kLargeQuota, state.facts->valueQuotaBytes)};
}

Quota tokenQuota(const ClusterState& state) { return {"tokens", {}, state.tokens.weight(), kSmallQuota}; }

Quota queryQuota(const ClusterState& state) { return {"queries", {}, state.queries.weight(), kSmallQuota}; }

std::array<Quota, 5> allQuotas(const ClusterState& state) {
  return {serviceQuota(state), sessionQuota(state), lockQuota(state), tokenQuota(state), queryQuota(state)};
}

CountLimit leaderSinkLimit(const ClusterState& state) {
  const bool hasMark = state.level >= kWatchMarkLevel && state.sinkCursors.find(kWatchMarkName) != nullptr;
  return {"leader_sinks", state.sinkCursors.size() - (hasMark ? 1 : 0), kMaxLeaderSinks};
}

std::array<CountLimit, 9> allCountLimits(const ClusterState& state) {
  return {{{"services", state.services.size(), kMaxServices},
           {"sessions", state.sessions.size(), kMaxSessions},
           {"tokens", state.tokens.size(), kMaxTokens},
           {"queries", state.queries.size(), kMaxQueries},
           {"groups", state.groups.size(), kMaxGroups},
           {"workers", state.workers.size(), kMaxWorkers},
           {"group_partitions", state.groupPartitions.size(), kMaxPartitionsOfAllGroups},
           leaderSinkLimit(state),
           {"nodes", state.nodes.size(), kMaxNodes}}};
}

std::optional<Outcome> beyondQuota(const ClusterState& state, const Quota& quota, std::uint64_t before,
                                   std::uint64_t after) {
  if (state.level < kQuotaLevel || after <= before || quota.hasRoom(after - before)) return std::nullopt;
  std::string message = "all " + std::string(quota.of) + " together may take " + std::to_string(quota.most) +
                        " bytes, " + std::to_string(quota.used) + " are in use";
  if (!quota.setting.empty()) message += "; the setting " + std::string(quota.setting) + " raises that";
  return Outcome{OutcomeCode::QuotaExceeded, {}, 0, std::move(message)};
}

std::uint64_t roomForEvents(const ClusterState& state, std::uint64_t before) {
  if (state.level < kQuotaLevel) return std::numeric_limits<std::uint64_t>::max();
  return std::max({before, kLargeQuota, state.facts->eventsRetain * kBytesPerEvent});
}

}  // namespace clusterkit
