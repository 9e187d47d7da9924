// The commands of groups. Whatever they ask for, apply never grants a partition that somebody still holds.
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

// The leader cuts its lists of partitions here, so that a command fits the smallest `max_entry`.
inline constexpr std::size_t kMaxListBytes = 60 * 1024, kBytesBesideNames = 16;

// --- What operators ask for ---

struct TaskList {
  std::vector<std::string> names;
};

// Makes the group, or changes what it names. Outcome::version is the index of the group's creation.
struct SetGroup {
  static constexpr std::string_view name = "set_group";
  static constexpr std::uint32_t since = 2;
  std::string group;
  std::optional<std::uint32_t> partitions = {};
  std::optional<TaskList> tasks = {};  // in place of all that it has
  std::vector<std::string> addedTasks = {}, removedTasks = {};
  std::optional<Duration> grace = {}, delay = {}, maxTtl = {}, releaseTimeout = {};
  std::optional<std::uint32_t> tolerance = {};
};

// With `force` its workers are evicted, and the group goes with the last of them.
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
  LogIndex incarnation = {};  // guard of the leader's own decision; 0: an operator asks
};
std::string_view toString(ControlWorker::Action action);

struct PinPartition {
  static constexpr std::string_view name = "pin_partition";
  static constexpr std::uint32_t since = 2;
  std::string group, partition;
  std::string worker = {};  // empty: the pin goes
};

// The wait after a restore is over: no worker from before can still run.
struct ResumeGrants {
  static constexpr std::string_view name = "resume_grants";
  static constexpr std::uint32_t since = 2;
  std::string group;
};

// --- What workers say ---

struct ReleasedGrant {
  std::string partition;
  LogIndex epoch;
};

// Joins, makes the group if there is none, and reports. What it leaves out stays as it is.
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
};

enum class WorkerEnd : std::uint8_t {
  Left = 1,     // a graceful leave
  Expired = 2,  // its lease
  Evicted = 3,
  GraceOver = 4,
  Restored = 5,
};
std::string_view toString(WorkerEnd reason);

// The worker holds nothing any more. Within the group's grace time its partitions wait for its id.
struct EndWorker {
  static constexpr std::string_view name = "end_worker";
  static constexpr std::uint32_t since = 2;
  std::string group, worker;
  std::string run = {};       // guard of a graceful leave
  LogIndex incarnation = {};  // guard of the leader's decision that its time is up; 0: a graceful leave
};

// --- What the leader decides ---

struct PartitionAssignment {
  std::string partition, worker;

  friend bool operator==(const PartitionAssignment&, const PartitionAssignment&) = default;
};

// A partition that nobody holds is granted. The holder of any other is told to release it, and then it is granted.
struct AssignPartitions {
  static constexpr std::string_view name = "assign_partitions";
  static constexpr std::uint32_t since = 2;
  std::string group;
  std::vector<PartitionAssignment> assignments = {};
  LogIndex plannedAt = {};  // see Group; 0: this is only a part of a plan
  bool byLoad = false;
};

Outcome applyBody(ApplyStep& step, const SetGroup& command);
Outcome applyBody(ApplyStep& step, const DeleteGroup& command);
Outcome applyBody(ApplyStep& step, const ControlWorker& command);
Outcome applyBody(ApplyStep& step, const PinPartition& command);
Outcome applyBody(ApplyStep& step, const ResumeGrants& command);
Outcome applyBody(ApplyStep& step, const ReportWorker& command);
Outcome applyBody(ApplyStep& step, const EndWorker& command);
Outcome applyBody(ApplyStep& step, const AssignPartitions& command);
// After a restore or a recovery all workers are ended, and every group waits.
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
    fields::OptionalVarint<9, &SetGroup::releaseTimeout>, fields::OptionalVarint<10, &SetGroup::tolerance>>;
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
auto tableOf(fields::Type<ReportWorker>) -> fields::Table<
    fields::Data<1, &ReportWorker::group>, fields::Data<2, &ReportWorker::worker>,
    fields::Data<3, &ReportWorker::run>, fields::OptionalVarint<4, &ReportWorker::partitions>,
    fields::OptionalVarint<5, &ReportWorker::ttl>, fields::Message<6, &ReportWorker::address>,
    fields::Message<7, &ReportWorker::zone>, fields::OptionalVarint<8, &ReportWorker::weight>,
    fields::Varint<9, &ReportWorker::leaving>, fields::Message<10, &ReportWorker::released>>;
auto tableOf(fields::Type<EndWorker>)
    -> fields::Table<fields::Data<1, &EndWorker::group>, fields::Data<2, &EndWorker::worker>,
                     fields::Data<3, &EndWorker::run>, fields::Varint<4, &EndWorker::incarnation>>;
auto tableOf(fields::Type<PartitionAssignment>)
    -> fields::Table<fields::Data<1, &PartitionAssignment::partition>,
                     fields::Data<2, &PartitionAssignment::worker>>;
auto tableOf(fields::Type<AssignPartitions>) -> fields::Table<
    fields::Data<1, &AssignPartitions::group>, fields::Message<2, &AssignPartitions::assignments>,
    fields::Varint<3, &AssignPartitions::plannedAt>, fields::Varint<4, &AssignPartitions::byLoad>>;

}  // namespace clusterkit
