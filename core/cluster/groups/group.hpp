// Groups: partitions for workers that have no node. A partition is granted to one run of one worker, with an epoch.
//
// Leases and loads are not replicated: the leader keeps them in memory (groups/), and commits what follows from them.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "cluster/fields/record_fields.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

inline constexpr std::size_t kMaxGroups = 1000;
inline constexpr std::size_t kMaxWorkers = 10'000;  // of all groups
inline constexpr std::size_t kMaxPartitionsOfGroup = 16'384, kMaxPartitionsOfAllGroups = 100'000;
inline constexpr Duration kDefaultWorkerTtl = std::chrono::seconds(10);
inline constexpr Duration kMinWorkerTtl = std::chrono::seconds(1), kMaxWorkerTtl = std::chrono::hours(24);

struct GroupSettings {
  Duration grace{};                                 // an id that has gone keeps its partitions so long
  Duration delay = std::chrono::milliseconds(200);  // joins that come together make one plan
  Duration maxTtl = std::chrono::minutes(1);
  Duration releaseTimeout = std::chrono::minutes(1);  // then the worker is evicted
  std::uint32_t tolerance = 10;  // percent that the busiest worker may be above the best possible

  friend bool operator==(const GroupSettings&, const GroupSettings&) = default;
};

enum class GroupKind : std::uint8_t { Numbered = 1, Tasks = 2 };
std::string_view toString(GroupKind kind);

struct Group {
  std::string name;
  GroupKind kind = GroupKind::Numbered;
  GroupSettings settings = {};
  LogIndex created = {};
  LogIndex version = {};    // of the last change of the group, its workers or its partitions
  LogIndex plannedAt = {};  // the last whole plan knew the group as of this index
  bool deleting = false;    // it goes with its last worker
  bool waits = false;       // after a restore: nothing is granted while a worker from before may still run
  bool byLoad = false;      // its shares follow loads, and not numbers of partitions
  // Without the partitions that are removed:
  std::uint32_t partitions = 0, granted = 0, releasing = 0, reserved = 0;
  std::uint32_t workers = 0;

  std::uint32_t withoutWorker() const { return partitions - granted; }
};

enum class WorkerStatus : std::uint8_t {
  Active = 1,
  Leaving = 2,  // it has said so, and releases everything
  Evicted = 3,  // its lease is renewed no more
  Absent = 4,   // it has no run; its partitions wait for it within the grace time
};
std::string_view toString(WorkerStatus status);

struct WorkerRecord {
  std::string group, id;
  std::string run = {};
  WorkerStatus status = WorkerStatus::Active;
  bool drained = false;
  Duration ttl{};  // never changes within a run: a new leader must know the longest lease that was promised
  std::string address = {}, zone = {};
  std::uint32_t weight = 1;
  LogIndex incarnation = {};  // of its last join, or of the beginning of its absence
  LogIndex newAt = {};        // since when it waits for a share
  LogIndex version = {};      // of the last change of its grants

  bool takesPartitions() const { return status == WorkerStatus::Active && !drained; }
};

enum class GrantState : std::uint8_t {
  Free = 1,
  Held = 2,
  Releasing = 3,  // still held; the order to release is never taken back
  Reserved = 4,   // nobody holds it, and it waits for its worker's id
};
std::string_view toString(GrantState state);

struct GroupPartition {
  std::string group, name;  // "partition-7", or the name of a task
  GrantState state = GrantState::Free;
  std::string worker = {};    // empty while it is Free
  LogIndex epoch = {};        // of the last grant
  std::string next = {};      // Releasing: who is to get it
  std::string pinnedTo = {};  // a worker's id
  bool removed = false;       // it goes when it is released

  bool isGranted() const { return state == GrantState::Held || state == GrantState::Releasing; }
  friend bool operator==(const GroupPartition&, const GroupPartition&) = default;
};
using GroupPartitionPointer = std::shared_ptr<const GroupPartition>;

// The keys of one group begin alike, and numbered partitions are in the order of their numbers.
std::string groupPrefix(std::string_view group);
std::string workerKey(std::string_view group, std::string_view id);
std::string partitionKey(std::string_view group, std::string_view name);
inline std::string keyOf(const Group& group) { return group.name; }
inline std::string keyOf(const WorkerRecord& worker) { return workerKey(worker.group, worker.id); }
inline std::string keyOf(const GroupPartitionPointer& one) { return partitionKey(one->group, one->name); }

// Each is empty, or one line that names what is allowed.
std::string faultOfGroupName(std::string_view name);
std::string faultOfWorkerName(std::string_view field, std::string_view name);  // an id or a run
std::string faultOfTaskName(std::string_view name);
std::string faultOf(const GroupSettings& settings);
std::string faultOf(const WorkerRecord& worker, const GroupSettings& settings);

auto tableOf(fields::Type<GroupSettings>)
    -> fields::Table<fields::Varint<1, &GroupSettings::grace>, fields::Varint<2, &GroupSettings::delay>,
                     fields::Varint<3, &GroupSettings::maxTtl>,
                     fields::Varint<4, &GroupSettings::releaseTimeout>,
                     fields::Varint<5, &GroupSettings::tolerance>>;
auto tableOf(fields::Type<Group>)
    -> fields::Table<fields::Data<1, &Group::name>, fields::Word<2, &Group::kind>,
                     fields::Message<3, &Group::settings>, fields::Varint<4, &Group::created>,
                     fields::Varint<5, &Group::version>, fields::Varint<6, &Group::plannedAt>,
                     fields::Varint<7, &Group::deleting>, fields::Varint<8, &Group::waits>,
                     fields::Varint<9, &Group::byLoad>, fields::Varint<10, &Group::partitions>,
                     fields::Varint<11, &Group::granted>, fields::Varint<12, &Group::releasing>,
                     fields::Varint<13, &Group::reserved>, fields::Varint<14, &Group::workers>>;
auto tableOf(fields::Type<WorkerRecord>)
    -> fields::Table<fields::Data<1, &WorkerRecord::group>, fields::Data<2, &WorkerRecord::id>,
                     fields::Data<3, &WorkerRecord::run>, fields::Word<4, &WorkerRecord::status>,
                     fields::Varint<5, &WorkerRecord::drained>, fields::Varint<6, &WorkerRecord::ttl>,
                     fields::Data<7, &WorkerRecord::address>, fields::Data<8, &WorkerRecord::zone>,
                     fields::Varint<9, &WorkerRecord::weight>, fields::Varint<10, &WorkerRecord::incarnation>,
                     fields::Varint<11, &WorkerRecord::newAt>, fields::Varint<12, &WorkerRecord::version>>;
auto tableOf(fields::Type<GroupPartition>)
    -> fields::Table<fields::Data<1, &GroupPartition::group>, fields::Data<2, &GroupPartition::name>,
                     fields::Word<3, &GroupPartition::state>, fields::Data<4, &GroupPartition::worker>,
                     fields::Varint<5, &GroupPartition::epoch>, fields::Data<6, &GroupPartition::next>,
                     fields::Data<7, &GroupPartition::pinnedTo>, fields::Varint<8, &GroupPartition::removed>>;

}  // namespace clusterkit
