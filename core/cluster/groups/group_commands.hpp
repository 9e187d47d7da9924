// The commands of groups. Whatever they ask for, apply never grants a partition that a worker still holds.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/groups/group.hpp"

namespace clusterkit {

struct ApplyStep;
struct AuditView;
struct ClusterState;
struct Outcome;

// The leader truncates its lists of partitions at kMaxListBytes, so that a command fits the smallest
// `max_entry`. Each entry counts as its names plus kBytesBesideNames.
inline constexpr std::size_t kMaxListBytes = 60 * 1024, kBytesBesideNames = 16;

// --- Requests of operators ---

struct TaskList {
  std::vector<std::string> names;
};

// SetGroup creates the group, or changes the fields that are set. Outcome::version is the index of the
// group's creation.
struct SetGroup {
  static constexpr std::string_view name = "set_group";
  static constexpr std::uint32_t since = 2;
  std::string group;
  std::optional<std::uint32_t> partitions = {};
  std::optional<TaskList> tasks = {};  // These replace all tasks of the group.
  std::vector<std::string> addedTasks = {}, removedTasks = {};
  std::optional<Duration> grace = {}, delay = {}, maxTtl = {}, releaseTimeout = {};
  std::optional<std::uint32_t> tolerance = {};
  // `force` allows a count that is no multiple while workers run. With the present count, it ends a split.
  bool force = false;
  std::optional<bool> paused = {}, allowEmpty = {};
};

// DeleteGroup is refused while workers run, unless `force` is set. Then they are evicted, and the group is
// deleted with the last of them.
struct DeleteGroup {
  static constexpr std::string_view name = "delete_group";
  static constexpr std::uint32_t since = 2;
  std::string group;
  bool force = false;
};

struct ControlWorker {
  static constexpr std::string_view name = "control_worker";
  static constexpr std::uint32_t since = 2;
  enum class Action : std::uint8_t { Drain = 1, Undrain = 2, Evict = 3 };
  std::string group, worker;
  Action action = Action::Drain;
  // If the leader made the decision, `incarnation` must match the worker's. It is 0 for an operator's
  // request.
  LogIndex incarnation = {};
};
std::string_view toString(ControlWorker::Action action);

struct PinPartition {
  static constexpr std::string_view name = "pin_partition";
  static constexpr std::uint32_t since = 2;
  std::string group, partition;
  std::string worker = {};  // An empty id removes the pin.
};

// ResumeGrants ends the wait after a restore, once no worker from before the restore can still be running.
struct ResumeGrants {
  static constexpr std::string_view name = "resume_grants";
  static constexpr std::uint32_t since = 2;
  std::string group;
};

// --- Reports of workers ---

struct ReleasedGrant {
  std::string partition;
  LogIndex epoch;
};

// A failed grant is ordered to be released. It stays with its worker until the work has stopped.
struct FailedGrant {
  std::string partition;
  LogIndex epoch;
  std::string reason;
};

// ReportWorker joins a worker, updates it, and releases grants. It creates a missing group if `partitions` is
// set. Fields that are unset keep their values. During a split, the release of a parent includes its
// children.
struct ReportWorker {
  static constexpr std::string_view name = "report_worker";
  static constexpr std::uint32_t since = 2;
  std::string group, worker, run;
  std::optional<std::uint32_t> partitions = {};
  std::optional<Duration> ttl = {};
  std::optional<std::string> address = {}, zone = {};
  std::optional<std::uint32_t> weight = {};
  bool leaving = false;
  std::vector<ReleasedGrant> released = {};
  std::vector<FailedGrant> failed = {};
  std::uint32_t maxPartitions = 0;
  bool needsGroup = false;  // `partitions` only confirms the count, and does not create the group.
};

enum class WorkerEnd : std::uint8_t {
  Left = 1,     // The worker left gracefully.
  Expired = 2,  // Its lease expired.
  Evicted = 3,
  GraceOver = 4,
  Restored = 5,
};
std::string_view toString(WorkerEnd reason);

// EndWorker takes all grants from a worker. During the group's grace time, its partitions wait for its id to
// return.
struct EndWorker {
  static constexpr std::string_view name = "end_worker";
  static constexpr std::uint32_t since = 2;
  std::string group, worker;
  std::string run = {};  // For a graceful leave, this must match the worker's run.
  // If the leader ends the worker because its time is up, `incarnation` must match the worker's. It is 0 for
  // a graceful leave.
  LogIndex incarnation = {};
  bool skipsGrace = false;          // The worker keeps crashing, so nothing is reserved for it.
  std::string fatalPartition = {};  // The leader has concluded that this partition kills its workers.
};

// --- Decisions of the leader ---

struct PartitionAssignment {
  std::string partition, worker;  // From kWorkerHealthLevel on, an empty worker only orders the release.

  friend bool operator==(const PartitionAssignment&, const PartitionAssignment&) = default;
};

struct WorkerHold {
  std::string worker, reason;  // See WorkerRecord::heldBack.
};

// AssignPartitions grants each partition that nobody holds. The holder of any other is told to release it,
// and the partition is granted after that.
struct AssignPartitions {
  static constexpr std::string_view name = "assign_partitions";
  static constexpr std::uint32_t since = 2;
  std::string group;
  std::vector<PartitionAssignment> assignments = {};
  LogIndex plannedAt = {};  // See Group::plannedAt. It is 0 if this is only part of a plan.
  bool byLoad = false;
  std::vector<WorkerHold> holds = {};
  std::vector<ReleasedGrant> recovered = {};  // These grants run steadily, so their failures are forgotten.
};

Outcome applyBody(ApplyStep& step, const SetGroup& command);
Outcome applyBody(ApplyStep& step, const DeleteGroup& command);
Outcome applyBody(ApplyStep& step, const ControlWorker& command);
Outcome applyBody(ApplyStep& step, const PinPartition& command);
Outcome applyBody(ApplyStep& step, const ResumeGrants& command);
Outcome applyBody(ApplyStep& step, const ReportWorker& command);
Outcome applyBody(ApplyStep& step, const EndWorker& command);
Outcome applyBody(ApplyStep& step, const AssignPartitions& command);
// Ends all workers and makes every group wait. Apply calls it at a restore or a recovery.
void doubtGrants(ApplyStep& step);

std::optional<AuditView> auditOf(const ClusterState& state, const SetGroup& command);
std::optional<AuditView> auditOf(const ClusterState& state, const DeleteGroup& command);
std::optional<AuditView> auditOf(const ClusterState& state, const ControlWorker& command);
std::optional<AuditView> auditOf(const ClusterState& state, const PinPartition& command);
std::optional<AuditView> auditOf(const ClusterState& state, const ResumeGrants& command);

auto tableOf(fields::Type<TaskList>) -> fields::Table<fields::Message<1, &TaskList::names>>;
auto tableOf(fields::Type<SetGroup>) -> fields::Table<
    fields::Data<1, &SetGroup::group>, fields::OptionalVarint<2, &SetGroup::partitions>,
    fields::Message<3, &SetGroup::tasks>, fields::Message<4, &SetGroup::addedTasks>,
    fields::Message<5, &SetGroup::removedTasks>, fields::OptionalVarint<6, &SetGroup::grace>,
    fields::OptionalVarint<7, &SetGroup::delay>, fields::OptionalVarint<8, &SetGroup::maxTtl>,
    fields::OptionalVarint<9, &SetGroup::releaseTimeout>, fields::OptionalVarint<10, &SetGroup::tolerance>,
    fields::Since<3, fields::Varint<11, &SetGroup::force>>,
    fields::Since<3, fields::OptionalVarint<12, &SetGroup::paused>>,
    fields::Since<3, fields::OptionalVarint<13, &SetGroup::allowEmpty>>>;
auto tableOf(fields::Type<DeleteGroup>)
    -> fields::Table<fields::Data<1, &DeleteGroup::group>, fields::Varint<2, &DeleteGroup::force>>;
auto tableOf(fields::Type<ControlWorker>)
    -> fields::Table<fields::Data<1, &ControlWorker::group>, fields::Data<2, &ControlWorker::worker>,
                     fields::Word<3, &ControlWorker::action>, fields::Varint<4, &ControlWorker::incarnation>>;
auto tableOf(fields::Type<PinPartition>)
    -> fields::Table<fields::Data<1, &PinPartition::group>, fields::Data<2, &PinPartition::partition>,
                     fields::Data<3, &PinPartition::worker>>;
auto tableOf(fields::Type<ResumeGrants>) -> fields::Table<fields::Data<1, &ResumeGrants::group>>;
auto tableOf(fields::Type<ReleasedGrant>)
    -> fields::Table<fields::Data<1, &ReleasedGrant::partition>, fields::Varint<2, &ReleasedGrant::epoch>>;
auto tableOf(fields::Type<FailedGrant>)
    -> fields::Table<fields::Data<1, &FailedGrant::partition>, fields::Varint<2, &FailedGrant::epoch>,
                     fields::Data<3, &FailedGrant::reason>>;
auto tableOf(fields::Type<ReportWorker>) -> fields::Table<
    fields::Data<1, &ReportWorker::group>, fields::Data<2, &ReportWorker::worker>,
    fields::Data<3, &ReportWorker::run>, fields::OptionalVarint<4, &ReportWorker::partitions>,
    fields::OptionalVarint<5, &ReportWorker::ttl>, fields::Message<6, &ReportWorker::address>,
    fields::Message<7, &ReportWorker::zone>, fields::OptionalVarint<8, &ReportWorker::weight>,
    fields::Varint<9, &ReportWorker::leaving>, fields::Message<10, &ReportWorker::released>,
    fields::Since<3, fields::Message<11, &ReportWorker::failed>>,
    fields::Since<3, fields::Varint<12, &ReportWorker::maxPartitions>>,
    fields::Since<3, fields::Varint<13, &ReportWorker::needsGroup>>>;
auto tableOf(fields::Type<EndWorker>)
    -> fields::Table<fields::Data<1, &EndWorker::group>, fields::Data<2, &EndWorker::worker>,
                     fields::Data<3, &EndWorker::run>, fields::Varint<4, &EndWorker::incarnation>,
                     fields::Since<3, fields::Varint<5, &EndWorker::skipsGrace>>,
                     fields::Since<3, fields::Data<6, &EndWorker::fatalPartition>>>;
auto tableOf(fields::Type<PartitionAssignment>)
    -> fields::Table<fields::Data<1, &PartitionAssignment::partition>,
                     fields::Data<2, &PartitionAssignment::worker>>;
auto tableOf(fields::Type<WorkerHold>)
    -> fields::Table<fields::Data<1, &WorkerHold::worker>, fields::Data<2, &WorkerHold::reason>>;
auto tableOf(fields::Type<AssignPartitions>) -> fields::Table<
    fields::Data<1, &AssignPartitions::group>, fields::Message<2, &AssignPartitions::assignments>,
    fields::Varint<3, &AssignPartitions::plannedAt>, fields::Varint<4, &AssignPartitions::byLoad>,
    fields::Since<3, fields::Message<5, &AssignPartitions::holds>>,
    fields::Since<3, fields::Message<6, &AssignPartitions::recovered>>>;

}  // namespace clusterkit
