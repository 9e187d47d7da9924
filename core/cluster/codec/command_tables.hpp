// The field tables of the commands (proto/replicated.proto). A new field of an existing command names its
// feature level, as in Since<1, ...>. Older versions stop at a command that has a value in such a field.
#pragma once

#include "cluster/codec/record_tables.hpp"
#include "cluster/fields/one_of.hpp"
#include "cluster/model/command.hpp"

namespace clusterkit {

// CommandHead holds the fields that every command has in addition to its body.
struct CommandHead : CommandOrigin {
  std::uint32_t format = 0;
  WallTime stamp{};
  std::string_view idempotencyKey;  // It is empty if the command has none.
  LogIndex knownIndex;
  std::string_view idempotentRequest;
  std::string_view by;
};

namespace fields {

auto tableOf(Type<CommandHead>)
    -> Table<Varint<1, &CommandHead::format>, Fixed64<2, &CommandHead::member>,
             Varint<3, &CommandHead::sequence>, Varint<4, &CommandHead::stamp>,
             Data<5, &CommandHead::idempotencyKey>, Varint<6, &CommandHead::knownIndex>,
             Varint<7, &CommandHead::boot>, Data<8, &CommandHead::idempotentRequest>,
             Since<1, Data<9, &CommandHead::by>>>;

auto tableOf(Type<CreateCluster>)
    -> Table<Message<1, &CreateCluster::facts>, Message<2, &CreateCluster::firstNode>,
             Since<1, Varint<3, &CreateCluster::level>>, Since<1, Message<4, &CreateCluster::policy>>,
             Since<kProtectionLevel, Varint<5, &CreateCluster::accessProtected>>,
             Since<kProtectionLevel, Varint<6, &CreateCluster::checksHost>>>;
auto tableOf(Type<RecoverCluster>)
    -> Table<Fixed64<1, &RecoverCluster::from>, Fixed64<2, &RecoverCluster::to>,
             Fixed64<3, &RecoverCluster::survivor>, Varint<4, &RecoverCluster::missed>,
             Since<2, Varint<5, &RecoverCluster::lockWait>>,
             Since<2, Varint<6, &RecoverCluster::keepsNodes>>>;
auto tableOf(Type<AddNode>) -> Table<Message<1, &AddNode::node>, Varint<2, &AddNode::lastSeenAt>,
                                     Since<3, Varint<3, &AddNode::heldBack>>>;
auto tableOf(Type<RejoinNode>) -> Table<Message<1, &RejoinNode::node>, Varint<2, &RejoinNode::lastSeenAt>,
                                        Since<3, Varint<3, &RejoinNode::heldBack>>>;
auto tableOf(Type<ReadmitNode>)
    -> Table<Fixed64<1, &ReadmitNode::member>, Varint<2, &ReadmitNode::incarnation>>;
auto tableOf(Type<AdjustClock>) -> Table<Varint<1, &AdjustClock::from>, Varint<2, &AdjustClock::to>,
                                         Varint<3, &AdjustClock::steadySince>>;
auto tableOf(Type<UpdateNode>) -> Table<Message<1, &UpdateNode::node>>;
auto tableOf(Type<SetNonVoter>) -> Table<Fixed64<1, &SetNonVoter::member>, Fixed64<2, &SetNonVoter::boot>,
                                         Varint<3, &SetNonVoter::nonVoter>>;
auto tableOf(Type<SetNodeStatus>)
    -> Table<Fixed64<1, &SetNodeStatus::member>, Varint<2, &SetNodeStatus::incarnation>,
             Word<3, &SetNodeStatus::status>, Varint<4, &SetNodeStatus::lastSeenAt>,
             Message<5, &SetNodeStatus::promotions>, Varint<6, &SetNodeStatus::mapEpoch>,
             Since<2, Varint<7, &SetNodeStatus::onAnyMap>>>;
auto tableOf(Type<DrainNode>) -> Table<Fixed64<1, &DrainNode::member>, Varint<2, &DrainNode::leaving>>;
auto tableOf(Type<UndrainNode>) -> Table<Fixed64<1, &UndrainNode::member>>;
auto tableOf(Type<RemoveNode>)
    -> Table<Fixed64<1, &RemoveNode::member>, Word<2, &RemoveNode::reason>, Word<3, &RemoveNode::consent>,
             Since<4, Varint<4, &RemoveNode::ifAbsentIn>>>;
auto tableOf(Type<AnnounceLeader>) -> Table<Fixed64<1, &AnnounceLeader::leader>>;
auto tableOf(Type<StartRebalance>)
    -> Table<Varint<1, &StartRebalance::mapEpoch>, Word<2, &StartRebalance::trigger>,
             Data<3, &StartRebalance::triggerNode>, Word<4, &StartRebalance::handoff>,
             Message<5, &StartRebalance::moves>, Since<3, Varint<6, &StartRebalance::deferred>>>;
auto tableOf(Type<BeginMoves::FirstSource>)
    -> Table<Varint<1, &BeginMoves::FirstSource::partition>, Fixed64<2, &BeginMoves::FirstSource::owner>>;
auto tableOf(Type<BeginMoves>) -> Table<Varint<1, &BeginMoves::plan>, Varints<2, &BeginMoves::partitions>,
                                        Since<7, Message<3, &BeginMoves::firstSources>>>;
auto tableOf(Type<FinishHandoffs>)
    -> Table<Varint<1, &FinishHandoffs::plan>, Varints<2, &FinishHandoffs::partitions>>;
auto tableOf(Type<ReportPartitionReady>)
    -> Table<Varint<1, &ReportPartitionReady::partition>, Fixed64<2, &ReportPartitionReady::member>,
             Varint<3, &ReportPartitionReady::handoff>>;
auto tableOf(Type<ReadyCopy>) -> Table<Varint<1, &ReadyCopy::partition>, Varint<2, &ReadyCopy::handoff>>;
auto tableOf(Type<ReportPartitionsReady>)
    -> Table<Fixed64<1, &ReportPartitionsReady::member>, Message<2, &ReportPartitionsReady::copies>>;
auto tableOf(Type<ControlRebalance>)
    -> Table<Varint<1, &ControlRebalance::plan>, Word<2, &ControlRebalance::action>,
             Since<5, Varint<3, &ControlRebalance::replans>>>;
auto tableOf(Type<PromoteReplicas>)
    -> Table<Varint<1, &PromoteReplicas::mapEpoch>, Message<2, &PromoteReplicas::changes>>;
auto tableOf(Type<SetValue>)
    -> Table<Data<1, &SetValue::key>, Data<2, &SetValue::bytes>,
             OptionalVarint<3, &SetValue::expectedVersion>, Since<2, Message<4, &SetValue::fence>>,
             Since<2, Varint<5, &SetValue::ttl>>>;
auto tableOf(Type<DeleteValue>)
    -> Table<Data<1, &DeleteValue::key>, OptionalVarint<2, &DeleteValue::expectedVersion>,
             Since<2, Message<3, &DeleteValue::fence>>>;
auto tableOf(Type<NamedCursor>) -> Named<&NamedCursor::sink, &NamedCursor::cursor>;
auto tableOf(Type<SetSinkCursor>) -> Table<Message<1, &SetSinkCursor::to>, Word<2, &SetSinkCursor::change>>;
auto tableOf(Type<StartStore>)
    -> Table<Fixed64<1, &StartStore::member>, Word<2, &StartStore::data>,
             Since<2, Fixed64<3, &StartStore::run>>, Since<2, Fixed64<4, &StartStore::cluster>>,
             Since<2, OptionalVarint<5, &StartStore::after>>, Since<2, Message<6, &StartStore::marks>>,
             Since<4, Varint<7, &StartStore::byHooks>>>;
auto tableOf(Type<AnnounceStart>)
    -> Table<Data<1, &AnnounceStart::node>, Data<2, &AnnounceStart::service>, Data<3, &AnnounceStart::id>,
             Word<4, &AnnounceStart::data>, Since<7, Fixed64<5, &AnnounceStart::marker>>,
             Since<7, Fixed64<6, &AnnounceStart::nextMarker>>>;
auto tableOf(Type<AnnounceStop>) -> Table<Fixed64<1, &AnnounceStop::member>, Varint<2, &AnnounceStop::boot>>;
auto tableOf(Type<GiveUpWaiting>)
    -> Table<Varint<1, &GiveUpWaiting::partition>, Since<2, Varint<2, &GiveUpWaiting::all>>>;
auto tableOf(Type<TransferLeadership>) -> Table<Fixed64<1, &TransferLeadership::to>>;
auto tableOf(Type<RaiseLevel>) -> Table<Varint<1, &RaiseLevel::level>>;
auto tableOf(Type<MigrateCluster>) -> Table<>;

}  // namespace fields

using CommandRecord = fields::OneOfRecords<CommandHead, 16, CommandKinds>;

}  // namespace clusterkit
