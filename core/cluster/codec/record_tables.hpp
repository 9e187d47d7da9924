// The field tables of the records that commands, events and the state consist of. proto/replicated.proto is
// their schema. The state's hash covers the encoded records, so existing fields must never change. New fields
// go at the end.
#pragma once

#include "cluster/fields/record_fields.hpp"
#include "cluster/model/cluster_facts.hpp"
#include "cluster/model/cluster_settings.hpp"
#include "cluster/model/node.hpp"
#include "cluster/model/rebalance.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit::fields {

auto tableOf(Type<NodeSpec>)
    -> Table<Data<1, &NodeSpec::id>, Fixed64<2, &NodeSpec::member>, Fixed64<3, &NodeSpec::boot>,
             Data<4, &NodeSpec::name>, Data<5, &NodeSpec::httpAddress>, Data<6, &NodeSpec::transportAddress>,
             Data<7, &NodeSpec::transportKey>, Data<8, &NodeSpec::zone>, Varint<9, &NodeSpec::weight>,
             Data<10, &NodeSpec::version>, Message<11, &NodeSpec::services>,
             Message<12, &NodeSpec::checkedServices>, Varint<13, &NodeSpec::declinesVote>>;

auto tableOf(Type<EarlierGeneration>)
    -> Table<Fixed64<1, &EarlierGeneration::id>, Varint<2, &EarlierGeneration::end>>;
auto tableOf(Type<ClusterFacts>) -> decltype(kClusterSettingRows)::TableWith<
    Fixed64<1, &ClusterFacts::id>, Data<2, &ClusterFacts::name>, Fixed64<3, &ClusterFacts::seed>,
    Varint<4, &ClusterFacts::partitionCount>, Data<7, &ClusterFacts::strategy>,
    Varint<11, &ClusterFacts::createdAt>, Message<12, &ClusterFacts::earlier>,
    Since<1, Varint<13, &ClusterFacts::settingsVersion>>, Since<2, Fixed64s<14, &ClusterFacts::adopted>>>;

auto tableOf(Type<OwnerChange>)
    -> Table<Varint<1, &OwnerChange::partition>, Fixed64s<2, &OwnerChange::owners>>;

auto tableOf(Type<StartMarker>)
    -> Table<Data<1, &StartMarker::service>, Fixed64<2, &StartMarker::token>, Word<3, &StartMarker::verdict>>;
auto tableOf(Type<NodeRecord>) -> Table<
    Message<1, &NodeRecord::spec>, Word<2, &NodeRecord::status>, Varint<3, &NodeRecord::drainRequested>,
    Varint<4, &NodeRecord::incarnation>, Varint<5, &NodeRecord::joinedAt>, Varint<6, &NodeRecord::lastSeenAt>,
    Varint<7, &NodeRecord::absentSince>, Varints<8, &NodeRecord::partitionsBeforeLeave>,
    Varint<9, &NodeRecord::leaving>, Since<1, Varint<10, &NodeRecord::storeStart>>,
    Since<1, Varints<11, &NodeRecord::primariesBeforeDrain>>, Since<3, Varint<12, &NodeRecord::heldBack>>,
    Since<4, Word<13, &NodeRecord::application>>, Since<4, Data<14, &NodeRecord::announcedService>>,
    Since<4, Varint<15, &NodeRecord::stopping>>, Since<5, Word<16, &NodeRecord::serverData>>,
    Since<6, Varint<17, &NodeRecord::unverified>>, Since<6, Data<18, &NodeRecord::sharesServerWith>>,
    Since<7, Varint<19, &NodeRecord::nonVoter>>, Since<7, Message<20, &NodeRecord::startMarkers>>,
    Since<8, Message<21, &NodeRecord::dataHooks>>, Since<8, Varint<22, &NodeRecord::hooksVersion>>,
    Since<8, Word<23, &NodeRecord::condition>>, Since<8, Varint<24, &NodeRecord::fruitlessStarts>>,
    Since<8, Data<25, &NodeRecord::registeredService>>, Since<8, Data<26, &NodeRecord::registeredAddress>>,
    Since<8, Varints<27, &NodeRecord::unmerged>>>;

auto tableOf(Type<DepartedNode>) -> Table<
    Data<1, &DepartedNode::id>, Fixed64<2, &DepartedNode::member>, Varint<3, &DepartedNode::incarnation>,
    Varint<4, &DepartedNode::joinedAt>, Varint<5, &DepartedNode::lastSeenAt>,
    Varints<6, &DepartedNode::partitionsBeforeLeave>, Varint<7, &DepartedNode::removedAt>,
    Since<5, Varint<8, &DepartedNode::automatic>>, Since<7, Message<9, &DepartedNode::startMarkers>>,
    Since<8, Varints<10, &DepartedNode::unmerged>>, Since<8, Varints<11, &DepartedNode::lastCopies>>>;

auto tableOf(Type<Rebalance>)
    -> Table<Varint<1, &Rebalance::plan>, Word<2, &Rebalance::trigger>, Data<3, &Rebalance::triggerNode>,
             Word<4, &Rebalance::handoff>, Word<5, &Rebalance::phase>, Varint<6, &Rebalance::startedAt>,
             Varint<7, &Rebalance::partitionsToMove>, Varint<8, &Rebalance::partitionsMoved>,
             Varint<9, &Rebalance::partitionsDropped>, Message<10, &Rebalance::nodesAffected>,
             Since<3, Varint<11, &Rebalance::partitionsDeferred>>>;
auto tableOf(Type<FinishedRebalance>)
    -> Table<Message<1, &FinishedRebalance::rebalance>, Word<2, &FinishedRebalance::outcome>,
             Varint<3, &FinishedRebalance::finishedAt>, Since<8, Varint<4, &FinishedRebalance::isOutdated>>>;

auto tableOf(Type<Handoff>)
    -> Table<Varint<1, &Handoff::partition>, Varint<2, &Handoff::id>, Fixed64s<3, &Handoff::target>,
             Fixed64s<4, &Handoff::waiting>, Varint<5, &Handoff::startedAt>>;

auto tableOf(Type<LeaderRecord>)
    -> Table<Fixed64<1, &LeaderRecord::member>, Data<2, &LeaderRecord::node>, Varint<3, &LeaderRecord::term>,
             Varint<4, &LeaderRecord::electedAt>>;

auto tableOf(Type<SinkCursor>) -> Table<Varint<2, &SinkCursor::delivered>, Varints<3, &SinkCursor::above>,
                                        Varint<4, &SinkCursor::paused>, Varint<5, &SinkCursor::generation>>;

auto tableOf(Type<Outcome>)
    -> Table<Word<1, &Outcome::code>, Varint<2, &Outcome::index>, Varint<3, &Outcome::version>,
             Data<4, &Outcome::message>, Since<2, OptionalVarint<5, &Outcome::condition>>,
             Since<2, Message<6, &Outcome::results>>>;
auto tableOf(Type<IdempotencyRecord>)
    -> Table<Fixed64<2, &IdempotencyRecord::digest>, Varint<3, &IdempotencyRecord::sequence>,
             Message<4, &IdempotencyRecord::outcome>,
             Since<6, Varint<5, &IdempotencyRecord::hashOmitsMessage>>>;

auto tableOf(Type<Tombstone>) -> Table<Fixed64<1, &Tombstone::member>, Varint<2, &Tombstone::removedAt>>;
auto tableOf(Type<RetiredKey>)
    -> Table<Fixed64<1, &RetiredKey::fingerprint>, Varint<2, &RetiredKey::sequence>>;
auto tableOf(Type<StoredValue>) -> Table<Data<2, &StoredValue::bytes>, Varint<3, &StoredValue::version>>;

}  // namespace clusterkit::fields
