#include "groups/group_view.hpp"

#include <string_view>
#include <unordered_map>
#include <unordered_set>

namespace clusterkit {
namespace {

// Each partition gets this fraction of the mean load on top, because even an idle one has a cost and may
// become busy.
constexpr double kMinLoad = 0.001;

}  // namespace

GroupView::GroupView(const GroupState& state, const Group& group) : group_(group) {
  std::unordered_map<std::string_view, std::size_t> numbers;
  std::unordered_set<std::string_view> returning;
  state.forEachWorker(group.name, [&](const WorkerRecord& worker) {
    if (worker.status == WorkerStatus::Leaving && !worker.drained && group.settings.grace > Duration{})
      returning.insert(worker.id);
    if (!worker.takesPartitions()) return;
    numbers.emplace(worker.id, workers_.size());
    workers_.push_back(&worker);
    problem_.workers.push_back({worker.weight, worker.newAt > group.plannedAt});
  });
  const auto numberOf = [&numbers](const std::string& id) {
    const auto found = id.empty() ? numbers.end() : numbers.find(id);
    return found != numbers.end() ? found->second : kNoWorker;
  };
  state.forEachPartition(group.name, [&](const GroupPartition& one) {
    const std::size_t pin = numberOf(one.pinnedTo);
    const bool waits = one.state == GrantState::Reserved ||
                       (one.state == GrantState::Held && returning.contains(one.worker));
    if (one.removed || group.isChild(one.name) || (waits && pin == kNoWorker)) return;
    const bool underWay = one.state == GrantState::Releasing;
    before_.push_back(numberOf(underWay ? one.next : one.worker));
    partitions_.push_back(&one);
    problem_.partitions.push_back({.worker = pin != kNoWorker ? pin : before_.back(),
                                   .pinned = pin != kNoWorker,
                                   .underWay = underWay});
  });
}

void GroupView::weigh(const LoadMeter& loads) {
  const double mean = loads.mean();
  if (mean <= 0) return;
  for (std::size_t p = 0; p < partitions_.size(); ++p) {
    double load = loads.find(nameOf(p)).value_or(mean);
    for (const std::string& child : group_.childrenOf(nameOf(p))) load += loads.find(child).value_or(mean);
    problem_.partitions[p].load = load / mean + kMinLoad;
  }
}

void GroupView::rest(const LoadPace& pace) {
  for (std::size_t p = 0; p < partitions_.size(); ++p)
    problem_.partitions[p].rests = problem_.partitions[p].underWay || pace.rests(nameOf(p));
}

std::vector<PartitionAssignment> GroupView::changes(bool ofFree) const {
  std::vector<PartitionAssignment> some;
  for (std::size_t p = 0; p < partitions_.size(); ++p) {
    const std::size_t worker = problem_.partitions[p].worker;
    if (worker != before_[p] && (before_[p] == kNoWorker) == ofFree)
      some.push_back({nameOf(p), workers_[worker]->id});
  }
  return some;
}

}  // namespace clusterkit
