// What the leader concludes about the workers of one group from their requests, failures and deaths.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "cluster/groups/group_state.hpp"

namespace clusterkit {

// Returns how long a worker or a grant must survive to be trusted, after the previous one died at the age
// `lifetime`. The result is 1.5 * `lifetime` plus half of healthPeriodOf(worker).
Duration trialAfter(Duration lifetime, const WorkerRecord& worker);
// Returns true if a death `lifetime` after a start or a grant is so early that the start or the grant may
// have caused it.
bool isEarlyDeath(Duration lifetime, const WorkerRecord& worker);

// WorkerHealth decides which workers are held back. It only affects who is offered partitions, never safety,
// so a new leader starts without its predecessor's conclusions.
//
// The runs of a crash loop may each have another id. After two early deaths, every newcomer is therefore held
// back until it has outlived them.
//
// It is pure: the caller passes the time. It is not thread-safe.
class WorkerHealth {
 public:
  // Contact is what this leader has seen of one worker's requests. Versions are those of WorkerRecord.
  struct Contact {
    std::optional<MonotonicTime> joinedAt;  // This is unset if the worker joined under another leader.
    MonotonicTime heardAt;                  // Its last request arrived then.
    // Its grants have had `version` since `changedAt`.
    LogIndex version;
    MonotonicTime changedAt;
    // Its last request named this version as seen. It is unset if that request named none.
    std::optional<LogIndex> acknowledged;
    // The responses have had at least the version `awaited` since `awaitedSince`. It is 0 once acknowledged.
    LogIndex awaited;
    MonotonicTime awaitedSince;
    // It was evicted only for a slow release, and will probably join again.
    bool rejoins = false;
  };

  // Records a join. A run that returns from an eviction keeps its age.
  void onJoin(const std::string& id, const std::string& run, MonotonicTime now);
  void onLeave(const std::string& id) { contacts_.erase(id); }
  // Records that the lease of an evicted run has ended. Call it before onLeave().
  void onEviction(const std::string& id, const std::string& run, MonotonicTime now);
  // Records that the worker was evicted only for a slow release, and will probably join again.
  void expectRejoin(const std::string& id) { contacts_[id].rejoins = true; }
  // Records a request in which the worker names `version` as the last version of its grants that it has seen.
  // missesResponses() is never true for a worker that names none.
  void onRenewal(const WorkerRecord& worker, std::optional<LogIndex> version, MonotonicTime now);
  // Records that the worker's lease has expired. Call it once for each expiry.
  void onExpiry(const WorkerRecord& worker, MonotonicTime now);
  // Holds this run back for a time that grows with each repetition. `reason` must be a constant.
  void penalize(const WorkerRecord& worker, std::string_view reason, MonotonicTime now);
  // Brings the conclusions up to date. Call it before each plan.
  void review(const GroupState& state, const Group& group, MonotonicTime now);

  // Returns an empty contact for a worker that this leader has not seen.
  const Contact& contactOf(const std::string& id) const;
  // Returns true if the worker has sent requests for a whole TTL without acknowledging its newest grants.
  bool missesResponses(const WorkerRecord& worker) const;
  // Returns one of the kHeldFor… reasons, or an empty text.
  std::string_view whyHeldBack(const WorkerRecord& worker, MonotonicTime now) const;

 private:
  struct Death {
    MonotonicTime heardAt, forgottenAt;
    Duration trial;
  };
  struct Penalty {
    std::string run;
    std::string_view reason;
    std::uint32_t count = 0;
    MonotonicTime endsAt, forgottenAt;
  };
  struct Eviction {
    std::string run;
    std::optional<MonotonicTime> joinedAt;
    MonotonicTime forgottenAt;
  };

  std::optional<Death> earlyDeathOf(const WorkerRecord& worker, MonotonicTime now) const;

  // The maps are keyed by the worker's id.
  std::map<std::string, Contact> contacts_;
  std::map<std::string, Penalty> penalties_;
  std::map<std::string, Eviction> evictions_;
  std::deque<Death> deaths_;
  // Workers that joined after `crashLoopSince_` must survive for `trial_`.
  MonotonicTime crashLoopSince_ = MonotonicTime::max();
  Duration trial_{};
};

}  // namespace clusterkit
