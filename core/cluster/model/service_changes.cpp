#include "cluster/model/service_changes.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/siphash.hpp"

namespace clusterkit {
namespace {

// Sets two bits for each tag.
std::uint64_t bloomFilterOf(const std::vector<std::string>& tags) {
  std::uint64_t bits = 0;
  for (const std::string& tag : tags) {
    const std::uint64_t hash = sipHash({}, tag);
    bits |= (std::uint64_t{1} << hash % 64) | (std::uint64_t{1} << hash / 64 % 64);
  }
  return bits;
}

std::uint64_t countInstances(const ServiceIndex& index, std::string_view service) {
  const std::string prefix = serviceKey(service, "");
  std::uint64_t count = 0;
  for (auto at = index.byName.from(prefix); at && at->key.starts_with(prefix); ++at) ++count;
  return count;
}

// This is enough for separate changes of half the instances. A client that has missed more gets the full
// list, which then costs about as much as those changes.
std::size_t logCapacityFor(std::uint64_t instances) { return 2 * instances + 4; }

}  // namespace

InstanceChange changeOf(const ServiceRecord& before) {
  return {keyOnNode(before.node, before.spec.id), bloomFilterOf(before.spec.tags), true,
          checkedStatus(before) == CheckStatus::Passing};
}

InstanceChange additionOf(const ServiceRecord& added) { return {keyOnNode(added.node, added.spec.id)}; }

// The weight of a log's entry is the number of instances, so they are counted only when the log begins.
void recordChanges(ServiceIndex& index, LogIndex at, const std::string& service,
                   std::vector<InstanceChange> changes, int growth) {
  const auto* known = index.instanceChanges.findEntry(service);
  const std::uint64_t instances =
      known != nullptr ? known->weight + static_cast<std::uint64_t>(growth) : countInstances(index, service);
  if (instances == 0) {
    index.instanceChanges.erase(service);
  } else if (known != nullptr || instances > 1) {
    const LogIndex* last = index.changedAt.find(service);
    auto log = known != nullptr ? known->value : ChangeLog<InstanceChange>(last != nullptr ? *last : at);
    log.add(at, std::move(changes), logCapacityFor(instances));
    index.instanceChanges.set(service, std::move(log), 0, instances);
  }
  index.changedAt.set(service, at, 0);
}

const ChangeLog<InstanceChange>* logSince(const ClusterState& state, std::string_view service,
                                          LogIndex since) {
  const ChangeLog<InstanceChange>* log = state.serviceIndex.instanceChanges.find(service);
  return log != nullptr && log->reaches(since) ? log : nullptr;
}

InstanceDelta deltaOf(const ClusterState& state, const ServiceQuery& query,
                      const std::vector<InstanceChange>& changes) {
  const auto mayHaveMatched = [&query, tags = bloomFilterOf(query.tags)](const InstanceChange& change) {
    return change.existed && (change.tags & tags) == tags &&
           (change.passedChecks || query.want == ServiceQuery::Want::All);
  };
  const auto sameInstance = [](const InstanceChange& a, const InstanceChange& b) { return a.key == b.key; };
  InstanceDelta delta;
  for (const auto ofInstance : changes | std::views::chunk_by(sameInstance)) {
    const std::string& key = ofInstance.front().key;
    const std::string_view node = std::string_view(key).substr(0, key.find('\0'));
    if (std::optional<ServiceView> present = findInstance(state, query, key))
      delta.instances.push_back(*std::move(present));
    else if ((query.node.empty() || query.node == node) && std::ranges::any_of(ofInstance, mayHaveMatched))
      delta.removed.push_back({NodeId(node), key.substr(node.size() + 1)});
  }
  return delta;
}

}  // namespace clusterkit
