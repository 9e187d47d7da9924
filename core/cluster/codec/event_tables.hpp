// The field tables of the events (proto/replicated.proto).
#pragma once

#include "cluster/codec/record_tables.hpp"
#include "cluster/fields/one_of.hpp"
#include "cluster/model/event.hpp"

namespace clusterkit {
namespace fields {

// The event's id is not stored, because it is derived from the cluster id and the sequence number.
auto tableOf(Type<EventHead>)
    -> Table<Varint<1, &EventHead::seq>, Varint<2, &EventHead::index>, Varint<3, &EventHead::epoch>,
             Varint<4, &EventHead::stamp>, Since<1, Data<5, &EventHead::by>>>;

auto tableOf(Type<NodeJoin>)
    -> Table<Message<1, &NodeJoin::node>, Varint<2, &NodeJoin::clusterSize>, Word<3, &NodeJoin::kind>>;
auto tableOf(Type<NodeRejoin>)
    -> Table<Message<1, &NodeRejoin::node>, Varint<2, &NodeRejoin::offlineDuration>,
             Varint<3, &NodeRejoin::lastSeenAt>, Varints<4, &NodeRejoin::partitionsBeforeLeave>,
             Since<4, Varint<5, &NodeRejoin::cleanStop>>>;
auto tableOf(Type<NodeLeave>)
    -> Table<Message<1, &NodeLeave::node>, Word<2, &NodeLeave::reason>,
             Varints<3, &NodeLeave::partitionsOwned>, Varints<4, &NodeLeave::partitionsReplica>>;
auto tableOf(Type<RebalanceStart>)
    -> Table<Varint<1, &RebalanceStart::plan>, Word<2, &RebalanceStart::trigger>,
             Data<3, &RebalanceStart::triggerNode>, Varint<4, &RebalanceStart::partitionsToMove>,
             Message<5, &RebalanceStart::nodesAffected>>;
auto tableOf(Type<RebalanceComplete>)
    -> Table<Message<1, &RebalanceComplete::start>, Varint<2, &RebalanceComplete::duration>,
             Word<3, &RebalanceComplete::outcome>>;
auto tableOf(Type<NodeAddress>)
    -> Table<Data<1, &NodeAddress::id>, Data<2, &NodeAddress::ip>, Message<3, &NodeAddress::services>>;
auto tableOf(Type<PartitionChange>)
    -> Table<Varint<1, &PartitionChange::partition>, Message<2, &PartitionChange::copyFromNodes>,
             Data<3, &PartitionChange::copyToNode>, Word<4, &PartitionChange::reason>,
             Data<5, &PartitionChange::oldPrimary>, Data<6, &PartitionChange::newPrimary>,
             Varint<7, &PartitionChange::partitionEpoch>, Message<8, &PartitionChange::addresses>>;
auto tableOf(Type<PartitionReleased>)
    -> Table<Varint<1, &PartitionReleased::partition>, Data<2, &PartitionReleased::node>,
             Varint<3, &PartitionReleased::partitionEpoch>>;
auto tableOf(Type<PartitionReady>)
    -> Table<Varint<1, &PartitionReady::partition>, Data<2, &PartitionReady::node>,
             Varint<3, &PartitionReady::partitionEpoch>>;
auto tableOf(Type<ClusterHealthChange>)
    -> Table<Word<1, &ClusterHealthChange::status>, Varint<2, &ClusterHealthChange::healthyNodes>,
             Varint<3, &ClusterHealthChange::totalNodes>, Message<4, &ClusterHealthChange::unhealthyNodeIds>,
             Varint<5, &ClusterHealthChange::partitionsOffline>,
             Varint<6, &ClusterHealthChange::partitionsUnderReplicated>>;
auto tableOf(Type<ServiceChange>)
    -> Table<Message<1, &ServiceChange::spec>, Data<2, &ServiceChange::node>,
             Varint<3, &ServiceChange::passing>, Word<4, &ServiceChange::kind>,
             Since<1, Varint<5, &ServiceChange::warning>>, Since<7, Data<6, &ServiceChange::previousNode>>>;
auto tableOf(Type<ValueChange>)
    -> Table<Data<1, &ValueChange::key>, Varint<2, &ValueChange::version>, Varint<3, &ValueChange::size>,
             Word<4, &ValueChange::kind>, Since<2, Varint<5, &ValueChange::expired>>>;
auto tableOf(Type<LeaderChange>)
    -> Table<Data<1, &LeaderChange::leader>, Data<2, &LeaderChange::previousLeader>,
             Varint<3, &LeaderChange::term>>;

auto tableOf(Type<AdminAction::Change>)
    -> Table<Data<1, &AdminAction::Change::what>, Data<2, &AdminAction::Change::from>,
             Data<3, &AdminAction::Change::to>>;
auto tableOf(Type<AdminAction>) -> Table<Data<1, &AdminAction::action>, Data<2, &AdminAction::subject>,
                                         Message<3, &AdminAction::changed>>;
auto tableOf(Type<SessionChange>)
    -> Table<Word<1, &SessionChange::kind>, Data<2, &SessionChange::session>, Data<3, &SessionChange::name>,
             Word<4, &SessionChange::space>, Data<5, &SessionChange::key>, Varint<6, &SessionChange::lock>,
             Varint<7, &SessionChange::lockDelay>, Data<8, &SessionChange::reason>>;

// Readers generate a Gap themselves, so it is never encoded.
auto tableOf(Type<Gap>) -> Table<>;

}  // namespace fields

// EventRecord encodes every kind but the last, which is Gap.
using EventRecord = fields::OneOfRecords<EventHead, 8, EventKinds, std::variant_size_v<EventKinds> - 1>;

}  // namespace clusterkit
