// Groups distribute partitions among workers, which are clients and not nodes. A partition is granted to one
// run of one worker, with an epoch.
//
// Leases and loads are not replicated. The leader keeps them in memory (core/groups), and commits the
// decisions that follow from them.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/fields/record_fields.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

inline constexpr std::size_t kMaxGroups = 1000;
inline constexpr std::size_t kMaxWorkers = 10'000;  // The limit is for all groups together.
inline constexpr std::size_t kMaxPartitionsOfGroup = 16'384, kMaxPartitionsOfAllGroups = 100'000;
inline constexpr Duration kDefaultWorkerTtl = std::chrono::seconds(10);
inline constexpr Duration kMinWorkerTtl = std::chrono::seconds(1), kMaxWorkerTtl = std::chrono::hours(24);

struct GroupSettings {
  // The partitions of a worker that has gone stay reserved for its id for `grace`.
  Duration grace{};
  Duration delay = std::chrono::milliseconds(200);  // Joins within this time make one plan.
  // No worker of the group may have a longer TTL than `maxTtl`.
  Duration maxTtl = std::chrono::minutes(1);
  // A worker that has not released a partition `releaseTimeout` after the order is evicted.
  Duration releaseTimeout = std::chrono::minutes(1);
  // The busiest worker may be `tolerance` percent above the best possible distribution.
  std::uint32_t tolerance = 10;
  bool allowEmpty = false;  // Having no workers is not reported as a problem.

  friend bool operator==(const GroupSettings&, const GroupSettings&) = default;
};

enum class GroupKind : std::uint8_t { Numbered = 1, Tasks = 2 };
std::string_view toString(GroupKind kind);

// From this feature level on, the partitions of a running group are multiplied by a split.
inline constexpr FeatureLevel kSplitLevel = 3;
// From this feature level on, failures, limits of workers, pauses and the drains of absent ids are
// replicated.
inline constexpr FeatureLevel kWorkerHealthLevel = 3;
inline constexpr std::size_t kMaxDrainedIds = 1000, kMaxFailureReason = 200;

// An ExpiredRun lost its lease, and may join again without naming the partition count that it uses.
struct ExpiredRun {
  std::uint64_t fingerprint = 0;  // This is a hash of the worker's id and run.
  std::uint32_t partitions = 0;
};
inline constexpr std::size_t kMaxExpiredRuns = 256;

struct Group {
  std::string name;
  GroupKind kind = GroupKind::Numbered;
  GroupSettings settings = {};
  LogIndex created = {};
  // `version` is the index of the last change of the group, its workers or its partitions.
  LogIndex version = {};
  // The last complete plan was based on the group as of `plannedAt`.
  LogIndex plannedAt = {};
  bool deleting = false;  // The group is deleted with its last worker.
  // `waits` is set after a restore. Nothing is granted while a worker from before it may still be running.
  bool waits = false;
  bool byLoad = false;  // The shares are balanced by load, and not by partition count.
  // These counts exclude the partitions that are marked as removed.
  std::uint32_t partitions = 0, granted = 0, releasing = 0, reserved = 0;
  std::uint32_t workers = 0;
  // `formerCount` is the partition count before the last split. It is 0 after any other change of the count.
  std::uint32_t formerCount = 0;
  // While `splitting` is set, a worker may still hash with `formerCount`. Each child c then has the same
  // grant as its parent, c mod `formerCount`.
  bool splitting = false;
  std::vector<ExpiredRun> expiredRuns = {};  // The most recent comes last.
  // The runs that no longer fit `expiredRuns` used multiples of this count. It is 0 if there are none.
  std::uint32_t forgottenCount = 0;
  bool paused = false;         // All partitions are released, and none is granted.
  std::uint32_t failing = 0;   // This counts the partitions for which isFailing() is true.
  std::uint32_t heldBack = 0;  // This counts the workers that are held back.
  // These workers were drained when the group forgot them. The most recent comes last.
  std::vector<std::string> drainedIds = {};

  bool isIdleOnPurpose() const { return paused || (settings.allowEmpty && workers == 0); }
  std::uint32_t withoutWorker() const { return partitions - granted; }
  // Returns the partition whose grant `partition` shares during a split, and otherwise `partition` itself.
  std::string parentOf(const std::string& partition) const;
  bool isChild(const std::string& partition) const { return splitting && parentOf(partition) != partition; }
  // Returns the partitions that share the grant of `parent`. There are none outside a split.
  std::vector<std::string> childrenOf(const std::string& parent) const;
};

enum class WorkerStatus : std::uint8_t {
  Active = 1,
  Leaving = 2,  // The worker has announced that it leaves, and releases everything.
  Evicted = 3,  // Its lease is no longer renewed.
  Absent = 4,   // It has no run. Its partitions wait for it during the grace time.
};
std::string_view toString(WorkerStatus status);

// A worker that is held back gets further partitions only if no other worker can take them.
inline constexpr std::string_view kHeldForCrashLoop = "crash_loop", kHeldForFailures = "failures",
                                  kHeldForLostResponses = "lost_responses";

struct WorkerRecord {
  std::string group, id;
  std::string run = {};
  WorkerStatus status = WorkerStatus::Active;
  bool drained = false;
  // `ttl` never changes within a run, because a new leader must know the longest lease that was promised.
  Duration ttl{};
  std::string address = {}, zone = {};
  std::uint32_t weight = 1;
  LogIndex incarnation = {};  // This is the index of its last join, or of the start of its absence.
  LogIndex newAt = {};        // The worker has been waiting for a share since this index.
  LogIndex version = {};      // This is the index of the last change of its grants.
  bool unconfirmed = false;   // The group is splitting, and the worker has not named the new count.
  // The run may be a forgotten one with a former count, so it gets nothing until it names its count.
  bool countUnknown = false;
  std::uint32_t maxPartitions = 0;  // 0 means no limit. It never changes within a run.
  std::string heldBack = {};        // This shows operators why the leader holds the worker back, if it does.

  bool takesPartitions() const { return status == WorkerStatus::Active && !drained && !countUnknown; }
};

enum class GrantState : std::uint8_t {
  Free = 1,
  Held = 2,
  Releasing = 3,  // It is still held. The order to release it is never withdrawn.
  Reserved = 4,   // Nobody holds it, and it waits for its worker's id to return.
};
std::string_view toString(GrantState state);

// The latest of a partition's consecutive failures. The leader removes it once the partition runs steadily.
struct PartitionFailure {
  std::uint32_t count = 0;
  std::string worker = {}, reason = {};
  Duration retryAfter{};
  bool crashed = false;  // The worker did not report the failure, but died.

  friend bool operator==(const PartitionFailure&, const PartitionFailure&) = default;
};

// Returns the unit of the times by which a worker's health is judged: its TTL, up to the default one.
Duration healthPeriodOf(const WorkerRecord& worker);
// Returns how long to avoid something that has interrupted healthy work `count` times in a row.
Duration penaltyAfter(std::uint32_t count, Duration healthPeriod);

struct GroupPartition {
  std::string group, name;  // The name is like "partition-7", or is the name of a task.
  GrantState state = GrantState::Free;
  std::string worker = {};    // The worker is empty while the partition is Free.
  LogIndex epoch = {};        // This is the index of the last grant.
  std::string next = {};      // While Releasing, this is the worker that is to get it.
  std::string pinnedTo = {};  // This is a worker's id, or empty if there is no pin.
  bool removed = false;       // The partition is deleted once it is released.
  LogIndex formerEpoch = {};  // The same grant had this epoch before a split.
  std::optional<PartitionFailure> failure = {};

  // A single failure is no longer a problem once the partition is held again.
  bool isFailing() const {
    return failure && (failure->count > 1 || failure->crashed || state != GrantState::Held);
  }
  bool isGranted() const { return state == GrantState::Held || state == GrantState::Releasing; }
  friend bool operator==(const GroupPartition&, const GroupPartition&) = default;
};
using GroupPartitionPointer = std::shared_ptr<const GroupPartition>;

// All keys of one group begin with groupPrefix(). Numbered partitions sort by their numbers.
std::string groupPrefix(std::string_view group);
std::string workerKey(std::string_view group, std::string_view id);
std::string partitionKey(std::string_view group, std::string_view name);
inline std::string keyOf(const Group& group) { return group.name; }
inline std::string keyOf(const WorkerRecord& worker) { return workerKey(worker.group, worker.id); }
inline std::string keyOf(const GroupPartitionPointer& one) { return partitionKey(one->group, one->name); }

// Each of these returns one line that names what is allowed, or an empty string if the argument is valid.
std::string faultOfGroupName(std::string_view name);
// faultOfWorkerName() checks an id or a run. `field` names it in the message.
std::string faultOfWorkerName(std::string_view field, std::string_view name);
std::string faultOfTaskName(std::string_view name);
std::string faultOf(const GroupSettings& settings);
std::string faultOf(const WorkerRecord& worker, const GroupSettings& settings);

auto tableOf(fields::Type<GroupSettings>)
    -> fields::Table<fields::Varint<1, &GroupSettings::grace>, fields::Varint<2, &GroupSettings::delay>,
                     fields::Varint<3, &GroupSettings::maxTtl>,
                     fields::Varint<4, &GroupSettings::releaseTimeout>,
                     fields::Varint<5, &GroupSettings::tolerance>,
                     fields::Since<3, fields::Varint<6, &GroupSettings::allowEmpty>>>;
auto tableOf(fields::Type<ExpiredRun>) -> fields::Table<fields::Fixed64<1, &ExpiredRun::fingerprint>,
                                                        fields::Varint<2, &ExpiredRun::partitions>>;
auto tableOf(fields::Type<Group>)
    -> fields::Table<fields::Data<1, &Group::name>, fields::Word<2, &Group::kind>,
                     fields::Message<3, &Group::settings>, fields::Varint<4, &Group::created>,
                     fields::Varint<5, &Group::version>, fields::Varint<6, &Group::plannedAt>,
                     fields::Varint<7, &Group::deleting>, fields::Varint<8, &Group::waits>,
                     fields::Varint<9, &Group::byLoad>, fields::Varint<10, &Group::partitions>,
                     fields::Varint<11, &Group::granted>, fields::Varint<12, &Group::releasing>,
                     fields::Varint<13, &Group::reserved>, fields::Varint<14, &Group::workers>,
                     fields::Since<3, fields::Varint<15, &Group::formerCount>>,
                     fields::Since<3, fields::Varint<16, &Group::splitting>>,
                     fields::Since<3, fields::Message<17, &Group::expiredRuns>>,
                     fields::Since<3, fields::Varint<18, &Group::forgottenCount>>,
                     fields::Since<3, fields::Varint<19, &Group::paused>>,
                     fields::Since<3, fields::Varint<20, &Group::failing>>,
                     fields::Since<3, fields::Message<21, &Group::drainedIds>>,
                     fields::Since<3, fields::Varint<22, &Group::heldBack>>>;
auto tableOf(fields::Type<WorkerRecord>)
    -> fields::Table<fields::Data<1, &WorkerRecord::group>, fields::Data<2, &WorkerRecord::id>,
                     fields::Data<3, &WorkerRecord::run>, fields::Word<4, &WorkerRecord::status>,
                     fields::Varint<5, &WorkerRecord::drained>, fields::Varint<6, &WorkerRecord::ttl>,
                     fields::Data<7, &WorkerRecord::address>, fields::Data<8, &WorkerRecord::zone>,
                     fields::Varint<9, &WorkerRecord::weight>, fields::Varint<10, &WorkerRecord::incarnation>,
                     fields::Varint<11, &WorkerRecord::newAt>, fields::Varint<12, &WorkerRecord::version>,
                     fields::Since<3, fields::Varint<13, &WorkerRecord::unconfirmed>>,
                     fields::Since<3, fields::Varint<14, &WorkerRecord::countUnknown>>,
                     fields::Since<3, fields::Varint<15, &WorkerRecord::maxPartitions>>,
                     fields::Since<3, fields::Data<16, &WorkerRecord::heldBack>>>;
auto tableOf(fields::Type<PartitionFailure>)
    -> fields::Table<fields::Varint<1, &PartitionFailure::count>, fields::Data<2, &PartitionFailure::worker>,
                     fields::Data<3, &PartitionFailure::reason>,
                     fields::Varint<4, &PartitionFailure::retryAfter>,
                     fields::Varint<5, &PartitionFailure::crashed>>;
auto tableOf(fields::Type<GroupPartition>)
    -> fields::Table<fields::Data<1, &GroupPartition::group>, fields::Data<2, &GroupPartition::name>,
                     fields::Word<3, &GroupPartition::state>, fields::Data<4, &GroupPartition::worker>,
                     fields::Varint<5, &GroupPartition::epoch>, fields::Data<6, &GroupPartition::next>,
                     fields::Data<7, &GroupPartition::pinnedTo>, fields::Varint<8, &GroupPartition::removed>,
                     fields::Since<3, fields::Varint<9, &GroupPartition::formerEpoch>>,
                     fields::Since<3, fields::Message<10, &GroupPartition::failure>>>;

}  // namespace clusterkit
