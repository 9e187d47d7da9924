#include "simulation/groups/holders.hpp"

#include <algorithm>

namespace clusterkit::sim {
namespace {

std::string grantText(const std::string& partition, LogIndex epoch) {
  return partition + " with epoch " + text(epoch.value);
}

std::string timeText(MonotonicTime time) {
  return std::to_string(time.time_since_epoch() / std::chrono::microseconds(1)) + "us";
}

}  // namespace

void Holders::began(std::uint64_t process, const std::string& partition, LogIndex epoch) {
  if (!hasLease(process))
    return verdict_.broken("GrantsOutlastWork", "process " + text(process) + " begins without a lease");
  ++begun_;
  Partition& known = partitions_[partition];
  const std::string what = "process " + text(process) + " begins " + grantText(partition, epoch);
  for (const auto& [other, otherEpoch] : known.work)
    if (hasLease(other))
      verdict_.broken("NeverTwoHolders",
                      what + ", and process " + text(other) + " holds it with " + text(otherEpoch.value));
  // A process whose lease was renewed late begins again with the same epoch.
  if (epoch < known.newest || (epoch == known.newest && process != known.newestBy))
    verdict_.broken("EpochsRise",
                    what + ", after process " + text(known.newestBy) + " with " + text(known.newest.value));
  const auto grant = known.grants.find(epoch);
  if (grant == known.grants.end() || grant->second) worksWithoutGrant(process, partition, epoch);
  known.work[process] = known.newest = epoch;
  known.newestBy = process;
}

void Holders::ended(std::uint64_t process, const std::string& partition) {
  partitions_[partition].work.erase(process);
}

void Holders::promised(std::uint64_t process, LogIndex version, MonotonicTime end) {
  Process& known = processes_[process];
  known.promised = std::max(known.promised, end);
  if (version < known.expiry) expectOver(process, end);
}

void Holders::applied(ClusterObserver::Events events) {
  for (const auto& event : events) {
    if (event->seq <= lastEvent_) continue;
    lastEvent_ = event->seq;
    const auto* change = std::get_if<GroupChange>(&event->body);
    if (change == nullptr) continue;
    for (const GroupChange::Grant& grant : change->grants) changed(grant, event->index);
    if (change->kind != GroupChange::Kind::WorkerLeft) continue;
    const std::uint64_t process = std::stoull(change->run);
    Process& known = processes_[process];
    known.expiry = event->index;
    known.expiredAt = scheduler_.now();
    expectOver(process, known.promised);
  }
}

void Holders::changed(const GroupChange::Grant& grant, LogIndex index) {
  Partition& known = partitions_[grant.partition];
  const bool isGranted = grant.state == GrantState::Held || grant.state == GrantState::Releasing;
  if (!known.grants.empty()) {
    auto& [epoch, end] = *known.grants.rbegin();
    if (!end && isGranted && grant.epoch == epoch && grant.worker == known.worker) return;
    if (isGranted && grant.epoch <= epoch)
      verdict_.broken("EpochsRise",
                      grantText(grant.partition, grant.epoch) + " is granted after " + text(epoch.value));
    if (!end) end = index;
  }
  for (const auto& [process, epoch] : known.work)
    if (hasLease(process)) worksWithoutGrant(process, grant.partition, epoch);
  if (!isGranted) return;
  known.grants.emplace(grant.epoch, LogIndex());
  known.worker = grant.worker;
}

void Holders::wrote(const std::string& partition, LogIndex epoch, const Outcome& outcome) {
  const std::map<LogIndex, LogIndex>& grants = partitions_[partition].grants;
  const auto grant = grants.find(epoch);
  const bool lasts = grant != grants.end() && (!grant->second || outcome.index < grant->second);
  fenced_ += outcome.applied() ? 0 : 1;
  if (outcome.code == (lasts ? OutcomeCode::Applied : OutcomeCode::Fenced)) return;
  verdict_.broken("FencesHold", "a write for " + grantText(partition, epoch) + " is " +
                                    std::string(toString(outcome.code)) + " at index " +
                                    text(outcome.index.value) + ", where the grant " +
                                    (lasts ? "lasts" : "is over"));
}

void Holders::worksWithoutGrant(std::uint64_t process, const std::string& partition, LogIndex epoch) {
  if (tooEarly_) return;
  tooEarly_ = {"GrantsOutlastWork", "at " + timeText(scheduler_.now()) + " process " + text(process) +
                                        " holds " + grantText(partition, epoch) + ", and the grant is over"};
}

void Holders::expectOver(std::uint64_t process, MonotonicTime promised) {
  const Process& known = processes_[process];
  if (tooEarly_ || known.hasLeft || promised <= known.expiredAt) return;
  tooEarly_ = {"LeasesAreKept", "the lease of process " + text(process) + " is ended at " +
                                    timeText(known.expiredAt) + ", and was promised until " +
                                    timeText(promised)};
}

void Holders::judge() const {
  if (tooEarly_) verdict_.broken(tooEarly_->invariant, tooEarly_->detail);
}

}  // namespace clusterkit::sim
