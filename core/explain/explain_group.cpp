#include "base/units.hpp"
#include "explain/explanation.hpp"
#include "explain/forecast.hpp"
#include "explain/past.hpp"
#include "explain/sentences.hpp"

namespace clusterkit::explain {
namespace {

class GrantExplainer {
 public:
  GrantExplainer(const Situation& situation, const Group& group, const GroupPartition& partition)
      : situation_(situation),
        state_(situation.state),
        group_(group),
        partition_(partition),
        worker_(state_.findWorker(group.name, partition.worker)),
        out_{group.name + "/" + partition.name, {}} {}

  Explanation explain() {
    out_.since = partition_.state == GrantState::Held ? timeOfEntry(state_, partition_.epoch)
                                                      : timeOfLastGrantChange(state_, partition_);
    if (auto leader = waitForLeader(situation_)) out_.waiting.push_back(*std::move(leader));
    if (group_.deleting)
      out_.reasons.emplace_back(
          "The group is being deleted, and is removed when the leases of its workers expire.");
    if (group_.waits) addRestore();
    if (group_.paused)
      out_.waiting.push_back(
          {"The group is paused.", out_.since, command("resume") + " continues the work."});
    if (partition_.failure) addFailure(*partition_.failure);
    if (worker_ != nullptr && worker_->heldBack == kHeldForLostResponses)
      out_.reasons.push_back(worker_->id + " renews its lease, but has not acknowledged its grants in time.");
    switch (partition_.state) {
      case GrantState::Held: addHeld(); break;
      case GrantState::Releasing: addReleasing(); break;
      case GrantState::Reserved: addReserved(); break;
      case GrantState::Free: addFree(); break;
    }
    addPin();
    return out_;
  }

 private:
  std::string command(const std::string& verb, const std::string& more = "") const {
    return "clusterkit group " + verb + " " + group_.name + (more.empty() ? "" : " " + more);
  }
  std::string endsAfter(std::optional<WallTime> since, Duration time) const {
    return since && situation_.membership.leader
               ? ", which ends " + whenFrom(situation_.now, countedFrom(state_, *since) + time)
               : "";
  }

  void addRestore() {
    out_.waiting.push_back(
        {"After a restore a worker from before may still run, so nothing is granted for max_ttl=" +
             formatDuration(group_.settings.maxTtl) + endsAfter(state_.restoredAt, group_.settings.maxTtl) +
             ".",
         state_.restoredAt, "If no worker from before runs: " + command("resume") + "."});
  }

  void addFailure(const PartitionFailure& failure) {
    const std::string times =
        failure.count == 1 ? "once," : std::to_string(failure.count) + " times in a row, last";
    out_.reasons.push_back("It has failed " + times + " on the worker " + failure.worker + ": " +
                           failure.reason + ".");
  }

  void addHeld() {
    const std::string& id = worker_->id;
    out_.summary = out_.subject + " is held by the worker " + id + ", with epoch " +
                   std::to_string(partition_.epoch.value) + ".";
    if (worker_->status == WorkerStatus::Evicted) return addEviction();
    if (worker_->status == WorkerStatus::Leaving)
      out_.waiting.push_back(
          {id + " leaves, and has not released it yet. It is evicted after release_timeout=" +
               formatDuration(group_.settings.releaseTimeout) + ".",
           std::nullopt, command("evict", id) + " does that now."});
    else if (worker_->drained)
      out_.waiting.push_back({id + " is drained, and keeps it until another worker can take it.",
                              std::nullopt, "Start another worker, or " + command("undrain", id) + "."});
    else if (partition_.pinnedTo != id && !partition_.failure)
      addShare();
  }

  void addShare() {
    std::size_t held = 0;
    std::uint64_t weights = 0;
    state_.forEachPartitionOf(*worker_,
                              [&held](const GroupPartition& one) { held += one.isGranted() ? 1 : 0; });
    state_.forEachWorker(group_.name, [&weights](const WorkerRecord& one) {
      weights += one.takesPartitions() ? one.weight : 0;
    });
    const std::string share = worker_->id + " holds " + std::to_string(held) + " of " +
                              std::to_string(group_.partitions) + ", and has weight " +
                              std::to_string(worker_->weight) + " of " + std::to_string(weights) + ".";
    if (!group_.byLoad) {
      out_.reasons.push_back("The group distributes its partitions by count, and moves as few as possible: " +
                             share);
      return;
    }
    out_.reasons.push_back("The group distributes its partitions by the loads that workers report: " + share);
    out_.reasons.push_back("Partitions move when the busiest worker is more than " +
                           std::to_string(group_.settings.tolerance) + " % above the target load; " +
                           command("show") + " has the loads.");
  }

  void addEviction() {
    out_.waiting.push_back({worker_->id +
                            " is evicted. It may work until its lease expires, which takes at most " +
                            formatDuration(worker_->ttl) + " under one leader."});
  }

  void addReleasing() {
    const std::string& id = worker_->id;
    const WorkerRecord* next = state_.findWorker(group_.name, partition_.next);
    const bool goesOn = next != nullptr && next->takesPartitions();
    out_.summary = out_.subject + " is still held by the worker " + id +
                   ", which has been told to release it" + (goesOn ? " for " + next->id : "") + ".";
    if (partition_.removed)
      out_.reasons.emplace_back("It was removed from the group, and disappears when it is released.");
    else if (worker_->drained)
      out_.reasons.push_back(id + " is drained.");
    else if (partition_.pinnedTo.empty() && !partition_.failure && !group_.paused &&
             worker_->status == WorkerStatus::Active)
      out_.reasons.push_back(std::string("The leader has ordered that to even out the ") +
                             (group_.byLoad ? "loads" : "shares") +
                             " of the workers, and never cancels such an order.");
    if (worker_->status == WorkerStatus::Evicted) return addEviction();
    out_.waiting.push_back({"No other worker gets it before " + id +
                                " has stopped working on it and reported that. " + id +
                                " is evicted when it releases nothing for release_timeout=" +
                                formatDuration(group_.settings.releaseTimeout) + ".",
                            out_.since, "Check the worker; " + command("evict", id) + " ends its lease."});
  }

  void addReserved() {
    const std::string& id = worker_->id;
    out_.summary = out_.subject + " has no worker: it is reserved for " + id + ".";
    if (group_.waits) return;
    const std::optional<WallTime> since = timeOfLeaving(state_, *worker_);
    if (since) out_.since = since;
    out_.waiting.push_back(
        {id + " has gone, and keeps its partitions for grace=" + formatDuration(group_.settings.grace) +
             endsAfter(since, group_.settings.grace) + ".",
         since, "Start " + id + " again; " + command("evict", id) + " gives its partitions to others now."});
  }

  void addFree() {
    out_.summary = out_.subject + " has no worker.";
    if (group_.waits || group_.deleting || group_.paused) return;
    bool takes = false, hasCapacity = false;
    std::string drained;
    state_.forEachWorker(group_.name, [&](const WorkerRecord& one) {
      takes = takes || one.takesPartitions();
      std::uint32_t held = 0;
      state_.forEachPartitionOf(one, [&held](const GroupPartition&) { ++held; });
      hasCapacity |= one.takesPartitions() && (one.maxPartitions == 0 || held < one.maxPartitions);
      if (one.status == WorkerStatus::Active && one.drained) drained = one.id;
    });
    if (takes && !hasCapacity)
      out_.waiting.push_back(
          {"Every worker has reached its max_partitions.", out_.since, "Start another worker."});
    else if (takes && partition_.failure)
      out_.waiting.push_back(
          {"It is retried " + formatDuration(partition_.failure->retryAfter) + " after its last failure.",
           out_.since, "Look for the cause in the log of " + partition_.failure->worker + "."});
    else if (takes && group_.granted == 0)
      out_.waiting.push_back({"The first plan waits until no worker has joined for delay=" +
                                  formatDuration(group_.settings.delay) + ", at most five times as long.",
                              out_.since, command("set", "delay=TIME") + " changes that."});
    else if (takes)
      out_.waiting.push_back({"A worker can take it, and the leader grants it with its next plan.",
                              out_.since, "If this persists, run clusterkit check."});
    else if (!drained.empty())
      out_.waiting.push_back({"All workers of the group are drained.", out_.since,
                              "Start another one, or " + command("undrain", drained) + "."});
    else
      out_.waiting.push_back({"No worker of the group runs.", out_.since,
                              "Start one, for example by clusterkit work " + group_.name + " -- COMMAND."});
  }

  void addPin() {
    const std::string& id = partition_.pinnedTo;
    if (id.empty()) return;
    out_.reasons.push_back("An operator has pinned it to " + id + "; " + command("unpin", partition_.name) +
                           " removes the pin.");
    const WorkerRecord* pinned = state_.findWorker(group_.name, id);
    if (id == partition_.worker || (pinned != nullptr && pinned->takesPartitions())) return;
    const bool drained = pinned != nullptr && pinned->status == WorkerStatus::Active;
    out_.waiting.push_back(
        {"It goes to " + id + " when that worker " + (drained ? "is no longer drained." : "runs."),
         std::nullopt,
         drained ? command("undrain", id) + " cancels the drain."
                 : "Start a worker with the id " + id + "."});
  }

  const Situation& situation_;
  const ClusterState& state_;
  const Group& group_;
  const GroupPartition& partition_;
  const WorkerRecord* const worker_;  // null while the partition is free
  Explanation out_;
};

}  // namespace

Explanation explainGroupPartition(const Situation& situation, const Group& group,
                                  const GroupPartition& partition) {
  return GrantExplainer(situation, group, partition).explain();
}

}  // namespace clusterkit::explain
