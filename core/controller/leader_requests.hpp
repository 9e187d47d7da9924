// What only the leader can do, asked for by another node: travels inside LeaderRequest and LeaderAnswer
// (cluster/replication/peer_messages.hpp, proto/duty.proto).
#pragma once

#include <bit>

#include "cluster/codec/record_tables.hpp"
#include "cluster/fields/one_of.hpp"
#include "cluster/model/command.hpp"
#include "cluster/replication/join_claims.hpp"
#include "placement/plan_rebalance.hpp"

namespace clusterkit {

struct JoinDuty : JoinClaims {
  std::string command;  // a Command whose body is AddNode
  std::string by = {};  // see Command; also of the others
};
// A member that runs again, or has new addresses.
struct AnnounceDuty {
  std::string command;  // a Command whose body is RejoinNode
};
struct RemoveDuty {
  NodeId node;
  RemoveNode::Consent consent = RemoveNode::Consent::KeepLastCopies;
  std::string idempotencyKey;  // empty: none
  LogIndex knownIndex;
  std::string by = {};
};
struct TransferDuty {
  NodeId node;  // empty: the best one
};
struct RebalanceDuty {
  std::string idempotencyKey;
  LogIndex knownIndex;
  std::string by = {};
};
struct PreviewDuty {};
struct FinishUpgradeDuty {
  std::string by = {};
};
// The leader counts the time of sessions, and knows which locks are delayed.
struct RenewSessionDuty {
  std::string session;
};
struct AcquireLockDuty {
  std::string command;  // a Command that takes locks, with its idempotency
};
struct PartitionLoad {
  std::string partition;
  std::uint64_t bits = 0;  // of a double

  static PartitionLoad of(std::string partition, double load) {
    return {std::move(partition), std::bit_cast<std::uint64_t>(load)};
  }
  double load() const { return std::bit_cast<double>(bits); }
};
// The leader counts the leases of workers, and knows their loads.
struct RenewWorkerDuty {
  ReportWorker report;
  std::vector<PartitionLoad> loads = {};
  std::string by = {};
};
struct GroupLoadsDuty {
  std::string group;
};

// New kinds come at the end: an older leader answers that they are not supported.
using Duty =
    std::variant<JoinDuty, AnnounceDuty, RemoveDuty, TransferDuty, RebalanceDuty, PreviewDuty,
                 FinishUpgradeDuty, RenewSessionDuty, AcquireLockDuty, RenewWorkerDuty, GroupLoadsDuty>;

// Of a duty that the leader carried out; why it did not is in the LeaderAnswer around it.
struct DutyResult {
  LogIndex index;     // after which the asker knows of the change
  ClusterId cluster;  // join
  MemberId leader;    // transfer: the new one
  // Of the command that carried it out. The code as a number: it may be of a newer version.
  std::uint32_t outcomeCode = 0;
  std::uint64_t outcomeVersion = 0;
  std::string outcomeMessage;
  std::vector<Move> moves;           // preview
  std::vector<PartitionLoad> loads;  // of a group
};

namespace fields {

auto tableOf(Type<JoinDuty>)
    -> Table<Data<1, &JoinDuty::command>, OptionalFixed64<2, &JoinDuty::cluster>,
             Message<3, &JoinDuty::clusterName>, OptionalVarint<4, &JoinDuty::partitionCount>,
             OptionalVarint<5, &JoinDuty::replicationFactor>, OptionalVarint<6, &JoinDuty::protocol>,
             OptionalVarint<7, &JoinDuty::previousBoot>, Data<8, &JoinDuty::by>>;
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
auto tableOf(Type<AcquireLockDuty>) -> Table<Data<1, &AcquireLockDuty::command>>;
auto tableOf(Type<PartitionLoad>)
    -> Table<Data<1, &PartitionLoad::partition>, Fixed64<2, &PartitionLoad::bits>>;
auto tableOf(Type<RenewWorkerDuty>)
    -> Table<Message<1, &RenewWorkerDuty::report>, Message<2, &RenewWorkerDuty::loads>,
             Data<3, &RenewWorkerDuty::by>>;
auto tableOf(Type<GroupLoadsDuty>) -> Table<Data<1, &GroupLoadsDuty::group>>;
auto tableOf(Type<Move>) -> Table<Varint<1, &Move::partition>, Fixed64s<2, &Move::from>,
                                  Fixed64s<3, &Move::to>, Fixed64s<4, &Move::copyFrom>>;
auto tableOf(Type<DutyResult>)
    -> Table<Varint<1, &DutyResult::index>, Fixed64<2, &DutyResult::cluster>, Fixed64<3, &DutyResult::leader>,
             Varint<4, &DutyResult::outcomeCode>, Varint<5, &DutyResult::outcomeVersion>,
             Data<6, &DutyResult::outcomeMessage>, Message<7, &DutyResult::moves>,
             Message<8, &DutyResult::loads>>;

}  // namespace fields

using DutyRecord = fields::OneOfRecords<fields::NoHead, 1, Duty>;

}  // namespace clusterkit
