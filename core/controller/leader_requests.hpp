// Leader requests (`Duty`): operations that only the leader can perform. They travel inside LeaderRequest and
// LeaderAnswer (cluster/replication/peer_messages.hpp), and proto/duty.proto has their schema.
//
// In all requests, `by` names who asked, as Command::by does. `idempotencyKey` and `knownIndex` are as in
// Idempotency, and an empty key means that the request has none.
#pragma once

#include <bit>

#include "cluster/codec/record_tables.hpp"
#include "cluster/fields/one_of.hpp"
#include "cluster/model/command.hpp"
#include "cluster/replication/join_claims.hpp"
#include "controller/members/operator_guards.hpp"
#include "placement/plan_rebalance.hpp"

namespace clusterkit {

// Adds a node to the cluster. `command` is an encoded Command whose body is AddNode.
struct JoinDuty : JoinClaims {
  std::string command;
  std::string by = {};
};
// Reports that a member has restarted or has new addresses. `command` is an encoded Command whose body is
// RejoinNode.
struct AnnounceDuty {
  std::string command;
};
// Removes a node from the cluster permanently.
struct RemoveDuty {
  NodeId node;
  RemoveNode::Consent consent = RemoveNode::Consent::KeepLastCopies;
  std::string idempotencyKey;
  LogIndex knownIndex;
  std::string by = {};
};
// Transfers the leadership to `node`. If `node` is empty, the best candidate is chosen.
struct TransferDuty {
  NodeId node;
};
// Starts a manual rebalance.
struct RebalanceDuty {
  std::string idempotencyKey;
  LogIndex knownIndex;
  std::string by = {};
};
// Returns the moves that a rebalance would make, without starting it.
struct PreviewDuty {};
// Raises the feature level without waiting for `cluster.finish_upgrade_after`.
struct FinishUpgradeDuty {
  std::string by = {};
};
// Renews a session. Only the leader counts the TTLs of sessions.
struct RenewSessionDuty {
  std::string session;
};
// Acquires locks, unless the leader knows of a lock delay. `command` is an encoded Command that takes locks,
// with its idempotency key if it has one.
//
// With a `waiter`, the request takes its turn in the queue of its one lock (locks/lock_queues.hpp). If it is
// not its turn, the leader proposes the command by itself when that comes within `wait`. A leader that knows
// no queues ignores both fields.
struct AcquireLockDuty {
  std::string command;
  std::uint64_t waiter = 0;  // This random number identifies the client's request.
  Duration wait{};
};
// Ends the wait of an AcquireLockDuty whose client has disconnected.
struct AbandonLockDuty {
  std::string key;
  std::string session;
  std::uint64_t waiter = 0;
};
// The load of one partition of a group. `bits` holds the bit pattern of a double.
struct PartitionLoad {
  std::string partition;
  std::uint64_t bits = 0;

  static PartitionLoad of(std::string partition, double load) {
    return {std::move(partition), std::bit_cast<std::uint64_t>(load)};
  }
  double load() const { return std::bit_cast<double>(bits); }
};
// Registers a worker or renews its lease, and reports its loads. Only the leader counts leases and keeps
// loads.
struct RenewWorkerDuty {
  ReportWorker report;
  std::vector<PartitionLoad> loads = {};
  std::string by = {};
  // The worker has seen this version of its grants. It is unset if the worker does not say.
  std::optional<std::uint64_t> version = {};
};
// Returns the smoothed loads of a group's partitions.
struct GroupLoadsDuty {
  std::string group;
};
// Asks whether `node` may stop now.
struct StopCheckDuty {
  NodeId node;
};

// Add new kinds at the end. An older leader responds that it does not support them.
using Duty = std::variant<JoinDuty, AnnounceDuty, RemoveDuty, TransferDuty, RebalanceDuty, PreviewDuty,
                          FinishUpgradeDuty, RenewSessionDuty, AcquireLockDuty, RenewWorkerDuty,
                          GroupLoadsDuty, StopCheckDuty, AbandonLockDuty>;

// The result of a request that the leader has carried out. If it has not, the enclosing LeaderAnswer has the
// reason instead.
struct DutyResult {
  // The requesting node sees the change once it has applied this index.
  LogIndex index;
  // A joining node learns the cluster's id from this field.
  ClusterId cluster;
  // After a transfer, this is the new leader.
  MemberId leader;
  // These three fields hold the Outcome of the request's command. The code is a plain number, because it may
  // come from a newer version.
  std::uint32_t outcomeCode = 0;
  std::uint64_t outcomeVersion = 0;
  std::string outcomeMessage;
  // Only a PreviewDuty returns moves.
  std::vector<Move> moves;
  // Only a GroupLoadsDuty returns loads.
  std::vector<PartitionLoad> loads;
  // If this is not empty, it is the encoding of the result, and the other fields are unset. A plan passes
  // through the node loops in this form, because converting a large one would take them too long.
  std::string encoded = {};
  // Only a StopCheckDuty returns a verdict.
  std::optional<StopVerdict> stop = {};
  // This is set if an AcquireLockDuty waits at the leader of this term. The outcome says who is in its way.
  Term queuedIn = {};
};

namespace fields {

auto tableOf(Type<JoinDuty>)
    -> Table<Data<1, &JoinDuty::command>, OptionalFixed64<2, &JoinDuty::cluster>,
             Message<3, &JoinDuty::clusterName>, OptionalVarint<4, &JoinDuty::partitionCount>,
             OptionalVarint<6, &JoinDuty::protocol>, OptionalVarint<7, &JoinDuty::previousBoot>,
             Data<8, &JoinDuty::by>>;
auto tableOf(Type<AnnounceDuty>) -> Table<Data<1, &AnnounceDuty::command>>;
auto tableOf(Type<RemoveDuty>)
    -> Table<Data<1, &RemoveDuty::node>, Word<2, &RemoveDuty::consent>, Data<3, &RemoveDuty::idempotencyKey>,
             Varint<4, &RemoveDuty::knownIndex>, Data<5, &RemoveDuty::by>>;
auto tableOf(Type<TransferDuty>) -> Table<Data<1, &TransferDuty::node>>;
auto tableOf(Type<RebalanceDuty>)
    -> Table<Data<1, &RebalanceDuty::idempotencyKey>, Varint<2, &RebalanceDuty::knownIndex>,
             Data<3, &RebalanceDuty::by>>;
auto tableOf(Type<PreviewDuty>) -> Table<>;
auto tableOf(Type<FinishUpgradeDuty>) -> Table<Data<1, &FinishUpgradeDuty::by>>;
auto tableOf(Type<RenewSessionDuty>) -> Table<Data<1, &RenewSessionDuty::session>>;
auto tableOf(Type<AcquireLockDuty>)
    -> Table<Data<1, &AcquireLockDuty::command>, Fixed64<2, &AcquireLockDuty::waiter>,
             Varint<3, &AcquireLockDuty::wait>>;
auto tableOf(Type<AbandonLockDuty>)
    -> Table<Data<1, &AbandonLockDuty::key>, Data<2, &AbandonLockDuty::session>,
             Fixed64<3, &AbandonLockDuty::waiter>>;
auto tableOf(Type<PartitionLoad>)
    -> Table<Data<1, &PartitionLoad::partition>, Fixed64<2, &PartitionLoad::bits>>;
auto tableOf(Type<RenewWorkerDuty>)
    -> Table<Message<1, &RenewWorkerDuty::report>, Message<2, &RenewWorkerDuty::loads>,
             Data<3, &RenewWorkerDuty::by>, OptionalVarint<4, &RenewWorkerDuty::version>>;
auto tableOf(Type<GroupLoadsDuty>) -> Table<Data<1, &GroupLoadsDuty::group>>;
auto tableOf(Type<StopCheckDuty>) -> Table<Data<1, &StopCheckDuty::node>>;
auto tableOf(Type<StopVerdict>) -> Table<Varint<1, &StopVerdict::canStop>, Varint<2, &StopVerdict::permanent>,
                                         Data<3, &StopVerdict::reason>>;
auto tableOf(Type<Move>) -> Table<Varint<1, &Move::partition>, Fixed64s<2, &Move::from>,
                                  Fixed64s<3, &Move::to>, Fixed64s<4, &Move::copyFrom>>;
auto tableOf(Type<DutyResult>)
    -> Table<Varint<1, &DutyResult::index>, Fixed64<2, &DutyResult::cluster>, Fixed64<3, &DutyResult::leader>,
             Varint<4, &DutyResult::outcomeCode>, Varint<5, &DutyResult::outcomeVersion>,
             Data<6, &DutyResult::outcomeMessage>, Message<7, &DutyResult::moves>,
             Message<8, &DutyResult::loads>, Message<9, &DutyResult::stop>,
             Varint<10, &DutyResult::queuedIn>>;

}  // namespace fields

using DutyRecord = fields::OneOfRecords<fields::NoHead, 1, Duty>;

}  // namespace clusterkit
