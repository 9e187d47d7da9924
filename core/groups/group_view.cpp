#include "groups/group_view.hpp"

#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>

namespace clusterkit {
namespace {

// Each partition gets this fraction of the mean load on top, because even an idle one has a cost and may
// become busy.
constexpr double kMinLoad = 0.001;

bool isFull(const WorkerRecord& worker, std::size_t occupied) {
  return worker.maxPartitions != 0 && occupied >= worker.maxPartitions;
}

Trust trustFor(std::string_view heldBack) {
  if (heldBack.empty()) return Trust::Full;
  return heldBack == kHeldForFailures ? Trust::HasFailed : Trust::Unreliable;
}

}  // namespace

GroupView::GroupView(const GroupState& state, const Group& group, const WorkerHealth& health,
                     const PartitionRetries& retries, MonotonicTime now)
    : group_(group) {
  std::unordered_set<std::string_view> returning;
  state.forEachWorker(group.name, [&](const WorkerRecord& worker) {
    if (worker.status == WorkerStatus::Leaving && !worker.drained && group.settings.grace > Duration{})
      returning.insert(worker.id);
    if (worker.status == WorkerStatus::Evicted && health.contactOf(worker.id).rejoins)
      returning.insert(worker.id);
    if (!worker.takesPartitions()) return;
    numbers_.emplace(worker.id, workers_.size());
    workers_.push_back(&worker);
    problem_.workers.push_back({worker.weight, worker.newAt > group.plannedAt,
                                trustFor(health.whyHeldBack(worker, now)),
                                worker.maxPartitions != 0 ? worker.maxPartitions : kNoPartitionLimit});
  });
  occupied_.resize(workers_.size());
  state.forEachPartition(group.name, [&](const GroupPartition& one) {
    const bool waits = one.state == GrantState::Reserved ||
                       (one.state == GrantState::Held && returning.contains(one.worker));
    if (!group.isChild(one.name)) add(one, retries.isTroubled(one), waits);
  });
  applyLimits(problem_);
  for (std::size_t p = 0; p < partitions_.size(); ++p)
    required_.push_back(problem_.partitions[p].worker != before_[p]);
}

void GroupView::add(const GroupPartition& one, bool isTroubled, bool waits) {
  const bool underWay = one.state == GrantState::Releasing;
  const std::size_t pin = numberOf(one.pinnedTo), holder = numberOf(one.worker);
  const std::size_t owner = underWay ? numberOf(one.next) : holder;
  if (holder != kNoWorker) ++occupied_[holder];
  if (owner != kNoWorker && owner != holder) ++occupied_[owner];
  if (one.removed || (waits && pin == kNoWorker)) return;
  if (isTroubled) {
    troubled_.push_back(&one);
    if (owner != kNoWorker && problem_.workers[owner].limit > 0) --problem_.workers[owner].limit;
    return;
  }
  before_.push_back(owner);
  // A move to a worker that has since become unreliable is redirected.
  const bool redirects = underWay && owner != kNoWorker && problem_.workers[owner].trust == Trust::Unreliable;
  const std::size_t unpinned = redirects ? kNoWorker : owner;
  partitions_.push_back(&one);
  problem_.partitions.push_back(
      {.worker = pin != kNoWorker ? pin : unpinned, .pinned = pin != kNoWorker, .underWay = underWay});
}

std::size_t GroupView::numberOf(const std::string& id) const {
  const auto found = id.empty() ? numbers_.end() : numbers_.find(id);
  return found != numbers_.end() ? found->second : kNoWorker;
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

// Two full workers could not swap partitions, so a required move to a full worker begins with a plain
// release.
std::vector<PartitionAssignment> GroupView::changes(Change kind) const {
  std::vector<PartitionAssignment> some;
  for (std::size_t p = 0; p < partitions_.size(); ++p) {
    const std::size_t worker = problem_.partitions[p].worker;
    const Change move = required_[p] ? Change::Required : Change::Move;
    if (worker == before_[p] || (before_[p] == kNoWorker ? Change::Grant : move) != kind) continue;
    const bool releases =
        worker == kNoWorker || (kind == Change::Required && isFull(*workers_[worker], occupied_[worker]));
    some.push_back({nameOf(p), releases ? std::string() : idOf(worker)});
  }
  return some;
}

void GroupView::keepWithinLimits(std::vector<PartitionAssignment>& assignments) const {
  std::vector<std::size_t> occupied = occupied_;
  for (PartitionAssignment& one : std::exchange(assignments, {}))
    if (const std::size_t w = numberOf(one.worker); w == kNoWorker || !isFull(*workers_[w], occupied[w]++))
      assignments.push_back(std::move(one));
}

}  // namespace clusterkit
