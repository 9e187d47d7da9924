#include "cluster/quota/service_quota.hpp"

#include <algorithm>
#include <cstdint>

#include "base/utf8.hpp"
#include "cluster/model/services.hpp"
#include "cluster/quota/quotas.hpp"
#include "cluster/quota/weights.hpp"
#include "services/spec/cut_output.hpp"

namespace clusterkit {
namespace {

constexpr std::uint64_t kFreeMaintenanceBytes = 1536;  // This is enough for any id and a short reason.
// From this level on, the quota also counts the memory of running checks.
constexpr FeatureLevel kRunningCheckLevel = 3;
constexpr std::uint64_t kRunningCheckBytes = 768;

// Returns the part of a service's weight that the quota may refuse.
std::uint64_t refusable(const ServiceRecord* service) {
  if (service == nullptr) return 0;
  std::uint64_t weight = 0;
  ServiceRecord bare = *service;
  bare.checks.clear();
  const bool comesWithNode = service->fixed || (service->ofNode() && !service->external);
  if (!comesWithNode) weight = serviceWeight(bare);
  for (const ServiceCheck& check : service->checks) {
    if (service->configures(check)) continue;
    const std::uint64_t free = check.spec.id == maintenanceCheckId(bare.spec.id) ? kFreeMaintenanceBytes : 0;
    weight += std::max(checkWeight(check.spec), free) - free;
  }
  return weight;
}

std::uint64_t roomOf(const ServiceRecord* before, const ServiceCheck& check) {
  std::uint64_t room = kReservedOutputBytes;
  if (before == nullptr) return room;
  for (const ServiceCheck& old : before->checks)
    if (old.spec.id == check.spec.id) room = std::max<std::uint64_t>(room, old.output.size());
  return room;
}

std::size_t refusableChecks(const ServiceRecord* service) {
  if (service == nullptr) return 0;
  return static_cast<std::size_t>(
      std::ranges::count_if(service->checks, [service](const ServiceCheck& check) {
        return !service->configures(check) && check.spec.id != maintenanceCheckId(service->spec.id);
      }));
}

}  // namespace

std::uint64_t runningChecksWeight(FeatureLevel level, std::size_t checks, std::size_t services) {
  return level >= kRunningCheckLevel && checks > services ? (checks - services) * kRunningCheckBytes : 0;
}

std::optional<Outcome> beyondServiceQuota(const ClusterState& state, const ServiceRecord& service,
                                          const ServiceRecord* externalNode) {
  std::size_t checks = state.serviceIndex.byCheck.size(), services = state.services.size();
  std::uint64_t before = runningChecksWeight(state.level, checks, services), after = 0;
  for (const ServiceRecord* record : {&service, externalNode}) {
    if (record == nullptr) continue;
    const ServiceRecord* present = findService(state, record->node, record->spec.id);
    before += refusable(present);
    after += refusable(record);
    checks = checks + refusableChecks(record) - refusableChecks(present);
    if (present == nullptr) ++services;
  }
  after += runningChecksWeight(state.level, checks, services);
  return beyondQuota(state, serviceQuota(state), before, after);
}

void fitOutputs(const ClusterState& state, const ServiceRecord* before, ServiceRecord& service) {
  const std::uint64_t weighed = before != nullptr ? serviceWeight(*before) : 0;
  if (!beyondQuota(state, serviceQuota(state), weighed, serviceWeight(service))) return;
  for (ServiceCheck& check : service.checks)
    if (const std::uint64_t room = roomOf(before, check); check.output.size() > room)
      check.output = cutUtf8(check.output, room - kCutMark.size()).append(kCutMark);
}

}  // namespace clusterkit
