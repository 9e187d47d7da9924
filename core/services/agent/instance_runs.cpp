#include "services/agent/instance_runs.hpp"

#include <algorithm>

#include "cluster/model/services.hpp"

namespace clusterkit {

void InstanceRuns::put(const ServiceRecord& service, MonotonicTime now) {
  const std::string& id = service.spec.id;
  if (service.runs.empty() && !instances_.contains(id)) return;
  Instance& instance = instances_[id];
  std::erase_if(instance.expiries, [&](const auto& known) {
    if (std::ranges::contains(service.runs, known.first)) return false;
    ends_.erase({known.second, {id, known.first}});
    return true;
  });
  for (const std::uint64_t run : service.runs) {
    if (instance.expiries.contains(run)) continue;
    unlisted_.erase({id, run});
    setLatest(id, instance, run);
    setExpiry(id, instance, run, now + longestTtl(service));
  }
}

void InstanceRuns::remove(const std::string& id) {
  unlisted_.erase(unlisted_.lower_bound({id, 0}), unlisted_.upper_bound({id, UINT64_MAX}));
  if (const auto instance = instances_.extract(id))
    for (const auto& [run, expiry] : instance.mapped().expiries) ends_.erase({expiry, {id, run}});
}

void InstanceRuns::heard(const std::string& id, std::uint64_t run, Duration ttl, MonotonicTime now) {
  if (run == 0 || ttl == Duration{}) return;
  const auto instance = instances_.find(id);
  if (instance != instances_.end() && instance->second.expiries.contains(run)) {
    setLatest(id, instance->second, run);
    return setExpiry(id, instance->second, run, now + ttl);
  }
  const bool isFull = instance != instances_.end() && instance->second.expiries.size() >= kMaxServiceRuns;
  if (!isFull && unlisted_.size() < kMaxServices) unlisted_[{id, run}] = now + ttl;
}

void InstanceRuns::setExpiry(const std::string& id, Instance& instance, std::uint64_t run,
                             MonotonicTime expiry) {
  ends_.erase({std::exchange(instance.expiries[run], expiry), {id, run}});
  if (run != instance.latest) ends_.insert({expiry, {id, run}});
}

void InstanceRuns::setLatest(const std::string& id, Instance& instance, std::uint64_t run) {
  const auto former = instance.expiries.find(std::exchange(instance.latest, run));
  if (former != instance.expiries.end()) setExpiry(id, instance, former->first, former->second);
}

// Additions come first, because the end of an instance's only listed run removes the instance.
std::vector<SetCheckStatuses::RunChange> InstanceRuns::takeChanges(MonotonicTime now, std::size_t limit) {
  std::vector<SetCheckStatuses::RunChange> changes;
  while (!unlisted_.empty() && changes.size() < limit) {
    const auto one = unlisted_.extract(unlisted_.begin());
    if (one.mapped() > now) changes.push_back({one.key().first, one.key().second});
  }
  for (const auto& [expiry, key] : ends_) {
    if (expiry > now || changes.size() == limit) break;
    changes.push_back({.id = key.first, .run = key.second, .hasEnded = true});
  }
  return changes;
}

MonotonicTime InstanceRuns::nextChange() const {
  if (!unlisted_.empty()) return MonotonicTime{};
  return ends_.empty() ? MonotonicTime::max() : ends_.begin()->first;
}

}  // namespace clusterkit
