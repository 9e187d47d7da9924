#include "simulation/groups/holders.hpp"

#include <algorithm>
#include <numeric>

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
  expectOneServerPerKey();
}

void Holders::hashesWith(std::uint64_t process, std::uint32_t count) {
  processes_[process].count = count;
  expectOneServerPerKey();
}

// Two partitions under two counts share keys if their numbers are equal modulo the greatest common divisor.
void Holders::expectOneServerPerKey() {
  struct Served {
    std::uint64_t process;
    std::uint32_t number, count;
  };
  std::vector<Served> all;
  for (const auto& [name, known] : partitions_)
    for (const auto& [process, epoch] : known.work)
      if (const auto id = parsePartitionId(name);
          id && hasLease(process) && id->value < processes_[process].count)
        all.push_back({process, id->value, processes_[process].count});
  for (const Served& a : all)
    for (const Served& b : all)
      if (const std::uint32_t divisor = std::gcd(a.count, b.count);
          a.count < b.count && a.number % divisor == b.number % divisor)
        verdict_.broken("OneServerPerKey", "process " + text(a.process) + " serves partition " +
                                               text(a.number) + " of " + text(a.count) + ", and process " +
                                               text(b.process) + " partition " + text(b.number) + " of " +
                                               text(b.count));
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
    for (const GroupChange::Grant& grant : change->grants)
      changed(grant, event->index, change->kind == GroupChange::Kind::Changed);
    if (change->kind != GroupChange::Kind::WorkerLeft) continue;
    const std::uint64_t process = std::stoull(change->run);
    Process& known = processes_[process];
    known.expiry = event->index;
    known.expiredAt = scheduler_.now();
    expectOver(process, known.promised);
  }
}

void Holders::changed(const GroupChange::Grant& grant, LogIndex index, bool bySplit) {
  Partition& known = partitions_[grant.partition];
  const bool isGranted = grant.state == GrantState::Held || grant.state == GrantState::Releasing;
  if (!known.grants.empty()) {
    auto& [epoch, end] = *known.grants.rbegin();
    if (!end && isGranted && grant.epoch == epoch && grant.worker == known.worker) return;
    if (isGranted && grant.epoch <= epoch)
      verdict_.broken("EpochsRise",
                      grantText(grant.partition, grant.epoch) + " is granted after " + text(epoch.value));
    if (!end && bySplit && isGranted && grant.worker == known.worker) {
      known.formerEpoch = epoch;
      known.splitAt = index;
      known.grants.emplace(grant.epoch, LogIndex());
      return;
    }
    if (!end) end = index;
    if (known.formerEpoch && !known.grants[known.formerEpoch]) known.grants[known.formerEpoch] = index;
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
  // The former epoch is valid until the holder confirms the split, which the events do not show.
  if (const Partition& known = partitions_[partition];
      lasts && epoch == known.formerEpoch && outcome.index > known.splitAt)
    return;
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
