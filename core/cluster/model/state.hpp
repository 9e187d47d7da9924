// The replicated state: everything that all nodes agree on, after the log up to `appliedIndex`.
//
// A ClusterState is a value whose copies share their parts: copying costs a few reference counts, changing
// one costs what changed. Readers on any thread use a const ClusterState without lock, and without allocation
// but for events, which are read from their records; only apply changes one.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/persistent_map.hpp"
#include "base/shared_text.hpp"
#include "base/term.hpp"
#include "cluster/consul/consul_value.hpp"
#include "cluster/consul/prepared_query.hpp"
#include "cluster/consul/user_event.hpp"
#include "cluster/fields/big_endian_key.hpp"
#include "cluster/fields/change_log.hpp"
#include "cluster/fields/feature_level.hpp"
#include "cluster/groups/group_state.hpp"
#include "cluster/model/access.hpp"
#include "cluster/model/cluster_facts.hpp"
#include "cluster/model/data_hooks.hpp"
#include "cluster/model/event.hpp"
#include "cluster/model/event_window.hpp"
#include "cluster/model/gathering.hpp"
#include "cluster/model/health.hpp"
#include "cluster/model/lock.hpp"
#include "cluster/model/node.hpp"
#include "cluster/model/outcome.hpp"
#include "cluster/model/owner_history.hpp"
#include "cluster/model/partition_copies.hpp"
#include "cluster/model/primary_pin.hpp"
#include "cluster/model/rebalance.hpp"
#include "cluster/model/rebalance_policy.hpp"
#include "cluster/model/service_registry.hpp"
#include "cluster/model/session.hpp"
#include "cluster/model/sink_cursor.hpp"
#include "cluster/model/source_addresses.hpp"
#include "cluster/values/value_ttl.hpp"
#include "clusterkit/types.hpp"
#include "placement/partition_map.hpp"

namespace clusterkit {

inline constexpr std::size_t kMaxKeyBytes = 512;
inline constexpr std::size_t kMaxValueBytes = 1024 * 1024;
inline constexpr std::size_t kMaxIdempotencyKeyBytes = 255;
// What a value counts against the quota: its bytes and what it costs to keep it, so that many tiny values are
// bounded too.
inline constexpr std::uint64_t kValueOverheadBytes = 128;
constexpr std::uint64_t valueWeight(std::string_view key, std::string_view bytes) {
  return key.size() + bytes.size() + kValueOverheadBytes;
}

struct StoredValue {
  SharedText bytes;
  std::uint64_t version = 0;  // log index of the write
};

// The outcome of a request that carried an idempotency key.
struct IdempotencyRecord {
  std::uint64_t digest = 0;    // of the command's body
  std::uint64_t sequence = 0;  // order of arrival, for eviction
  Outcome outcome;
  // This is set in records written from feature level 6 on. Older records keep their hash until they expire.
  bool hashOmitsMessage = false;
};

// Who was removed for good.
struct Tombstone {
  MemberId member;
  LogIndex removedAt;
};

// What remains of an idempotency key whose outcome is forgotten.
struct RetiredKey {
  std::uint64_t fingerprint = 0;
  std::uint64_t sequence = 0;
};

// OlderEvent is an event that the state keeps after it has left the window; see quota/older_events.hpp.
struct OlderEvent {
  std::size_t type = 0;  // This is an index into eventTypes().
  std::string record;
};

struct LeaderRecord {
  MemberId member;
  NodeId node;
  Term term;
  WallTime electedAt{};

  friend bool operator==(const LeaderRecord&, const LeaderRecord&) = default;
};

// The parts of the state that are no collections.
struct StateHeader {
  LogIndex appliedIndex;  // of the last command; entries without a command do not count
  Term appliedTerm;
  WallTime lastStamp{};  // falls only by AdjustClock

  std::shared_ptr<const ClusterFacts> facts;  // never null; id 0 before CreateCluster
  FeatureLevel level = 0;                     // what apply may do (feature_level.hpp)
  std::optional<LeaderRecord> leader;
  std::optional<Rebalance> rebalance;
  std::optional<FinishedRebalance> lastRebalance;
  // Of the last command that changed what GET /cluster shows: nodes, owners, hand-overs, pins.
  LogIndex topologyIndex;
  std::uint64_t nextIdempotencySequence = 1;
  LogIndex idempotencyHorizon;  // a key not remembered may have been used at or before this index
  EventSeq nextEvent{1};
  std::optional<RebalancePolicy>
      rebalancePolicy;        // none below feature level 1, and until the leader has set it
  bool accessClosed = false;  // who shows no token may do nothing
  // Since feature level 2:
  Duration longestLease{};  // the highest sum of ttl and lock delay that a session has had
  Duration lockWait{};      // after a restore: each leader gives no lock for so long; 0: it does
  WallTime restoredAt{};    // of the last restore or recovery
  // Since feature level 8; see data_hooks.hpp:
  bool tracksCopies = false;
  LogIndex trackedSince;  // This entry has set `tracksCopies`. It is 0 while that is false.
  // Only a cluster that was created at feature level 8 or later has these; see access.hpp.
  bool accessProtected = false;  // It lasts until the first SetAccess.
  bool checksHost = false;       // Nodes refuse unknown host names, also without http.allowed_hosts.
};

struct ClusterState : StateHeader, GroupState {
  // One record under two keys. Nodes in the order of their ids: `nodes`.
  PersistentMap<std::shared_ptr<const NodeRecord>> nodes;          // by id
  PersistentMap<std::shared_ptr<const NodeRecord>> nodesByMember;  // by BigEndianKey(member)
  PersistentMap<DepartedNode> departed;                            // by node id
  PersistentMap<Tombstone> tombstones;                             // by BigEndianKey(member)

  std::shared_ptr<const PartitionMap> partitions;  // never null
  PersistentMap<OwnerChange> pendingMoves;         // by BigEndianKey(partition): the plan's owners
  PersistentMap<Handoff> handoffs;                 // by BigEndianKey(partition)
  // By BigEndianKey(partition): owners that count because their time was up, and have not reported the data.
  PersistentMap<OwnerChange> unproven;
  // With handoff = safe or `tracksCopies`, by BigEndianKey(partition): where not every owner is whole.
  PersistentMap<CopiesRecord> copies;
  PersistentMap<GatheringRecord> gatherings;  // likewise: where stores offer or have offered data
  PersistentMap<StoreRecord> stores;          // by node id, where tracksStores()
  PersistentMap<PrimaryPin> pins;             // by BigEndianKey(partition); none below feature level 2
  PersistentMap<OwnerHistory> ownerHistory;   // likewise
  ClusterHealth health;
  ChangeLog<PartitionId> mapChanges;  // The API describes these partitions differently than before.

  PersistentMap<ServicePointer> services;  // none below feature level 1
  ServiceIndex serviceIndex;
  PersistentMap<ParkedService> parkedServices;  // of nodes that a recovery took out, until they are back

  PersistentMap<StoredValue> values;        // weight: valueWeight()
  PersistentMap<ConsulValue> consulValues;  // likewise
  PersistentMap<ValueTtl> valueTtls;        // weight: ttlWeight(); none below feature level 2
  ConsulIndex consulIndex;
  PersistentMap<QueryPointer> queries;  // by id; none below feature level 2
  QueryIndex queryIndex;
  PersistentMap<UserEvent> userEvents;  // by BigEndianKey(firedAt); none below feature level 2

  PersistentMap<IdempotencyRecord> idempotency;  // by the client's key
  PersistentMap<std::string> idempotencyOrder;   // BigEndianKey(sequence) -> key
  PersistentMap<std::string> keptResults;        // likewise, where it has results; weight: weightOfResults()
  PersistentMap<RetiredKey> retiredKeys;         // by BigEndianKey(fingerprint)
  PersistentMap<std::uint64_t> retiredOrder;     // BigEndianKey(sequence) -> fingerprint

  EventWindow events;  // the last facts->eventsRetain
  // The key is BigEndianKey(seq), and the weight is the size of the record. It is empty below level 8.
  PersistentMap<OlderEvent> olderEvents;

  PersistentMap<SinkCursor> sinkCursors;  // by name, of the hook sinks that only the leader serves

  AccessTokens tokens;
  PersistentMap<SourceAddresses> sourceAddresses;  // The key is BigEndianKey(member).

  Sessions sessions;
  PersistentMap<std::string> sessionsByCheck;  // node, check and session id, each behind a NUL -> session id
  Locks locks;
  PersistentMap<std::string> heldLocks;  // session id and lockName() -> lockName()
  LogIndex sessionsChangedAt;  // the last one that came or went, known since this node's last snapshot

  ClusterState();

  // Empties all maps and keys their shapes and hashes by `seed`; for CreateCluster and the snapshot reader.
  void seedMaps(HashSeed seed);

  bool exists() const { return static_cast<bool>(facts->id); }
  // Null when unknown. No allocation.
  const NodeRecord* findNode(std::string_view id) const noexcept;
  const NodeRecord* findNode(MemberId member) const noexcept;
  // The node's id, or "" for an unknown member.
  std::string_view nodeIdOf(MemberId member) const noexcept;
  bool isLiveMember(MemberId member) const noexcept;
  const StoreRecord* findStore(MemberId member) const noexcept;
  // Lives, and so does its store or followed service as far as anybody knows.
  bool canServe(MemberId member) const noexcept;
  // Can serve, and is not known to lack anything of the partition.
  bool holdsLiveCopy(MemberId owner, PartitionId partition) const noexcept;
  PartitionCopies copiesOf(PartitionId partition) const;  // with handoff = safe
  std::size_t liveNodeCount() const;
  // Null when absent.
  const StoredValue* findValue(std::string_view key) const noexcept { return values.find(key); }
  // What counts against valueQuotaBytes.
  std::uint64_t valueBytes() const noexcept {
    return values.weight() + consulValues.weight() + valueTtls.weight();
  }
  // Null when nobody holds it.
  const LockRecord* findLock(LockSpace space, std::string_view key) const {
    return locks.find(lockName(space, key));
  }
  const Handoff* findHandoff(PartitionId partition) const noexcept {
    return handoffs.find(BigEndianKey(partition));
  }
  const PrimaryPin* findPin(PartitionId partition) const noexcept {
    return pins.find(BigEndianKey(partition));
  }
  // The number of the oldest event kept; equal to nextEvent when none is.
  EventSeq oldestEvent() const noexcept;
  Epoch mapEpoch() const noexcept { return partitions->epoch(); }
};

inline AccessMode accessModeOf(const StateHeader& state) {
  return state.accessClosed      ? AccessMode::Closed
         : state.accessProtected ? AccessMode::Protected
                                 : AccessMode::Open;
}

inline bool isSafe(const ClusterState& state) {
  return state.rebalancePolicy && state.rebalancePolicy->handoff == HandoffMode::Safe;
}

// Returns whether the rules of handoff = immediate apply, which a cluster says since feature level 1. While it
// tracks copies, they also replace those of `acknowledged`.
inline bool movesAtOnce(const ClusterState& state) {
  return state.tracksCopies ||
         (state.rebalancePolicy && state.rebalancePolicy->handoff == HandoffMode::Immediate);
}

// From this level on, a cluster of one node is healthy with one copy of each partition.
inline constexpr FeatureLevel kSingleNodeLevel = 8;
// Returns how many live copies a healthy partition has. A single node is healthy with one.
inline std::uint32_t healthyCopies(const ClusterState& state) {
  return state.level >= kSingleNodeLevel && state.nodes.size() == 1 ? 1 : state.facts->replicationFactor;
}
// Returns the name of the service that ownership follows, or an empty string.
inline std::string_view followed(const ClusterState& state) {
  return state.rebalancePolicy ? std::string_view(state.rebalancePolicy->follow) : std::string_view();
}

// Returns whether a restart of this node says nothing about its application, which announces its own starts.
inline bool announcesStarts(const ClusterState& state, const NodeRecord& node) {
  return node.application != ApplicationStatus::None && node.announcedService == followed(state);
}

// Returns whether the node is about to stop and, as far as anybody knows, takes its application with it.
inline bool handsOverPrimaries(const ClusterState& state, const NodeRecord& node) {
  return node.stopping && movesAtOnce(state) && followed(state).empty();
}

// What is replicated as records of its own; the other maps follow from these. A snapshot has each under its
// field of SnapshotRecord, in this order, and the state's hash has their hashes in it. New ones come at the
// end, from 16 on, for 15 is the trailer: CONTRIBUTING.md, "To replicate something new".
template <int number, auto collection>
struct Collection {
  static constexpr int field = number;
  static constexpr auto member = collection;
};
template <class... Each>
struct CollectionList {
  static constexpr std::size_t count = sizeof...(Each);
  // Calls use.operator()<Collection>() for each.
  template <class Use>
  static void forEach(const Use& use) {
    (use.template operator()<Each>(), ...);
  }
};
using Collections =
    CollectionList<Collection<2, &ClusterState::nodes>, Collection<3, &ClusterState::departed>,
                   Collection<4, &ClusterState::tombstones>, Collection<5, &ClusterState::partitions>,
                   Collection<6, &ClusterState::pendingMoves>, Collection<7, &ClusterState::handoffs>,
                   Collection<8, &ClusterState::values>, Collection<9, &ClusterState::idempotency>,
                   Collection<10, &ClusterState::retiredKeys>, Collection<11, &ClusterState::events>,
                   Collection<12, &ClusterState::sinkCursors>, Collection<13, &ClusterState::unproven>,
                   Collection<16, &ClusterState::copies>, Collection<17, &ClusterState::tokens>,
                   Collection<18, &ClusterState::sessions>, Collection<19, &ClusterState::locks>,
                   Collection<20, &ClusterState::services>, Collection<21, &ClusterState::consulValues>,
                   Collection<22, &ClusterState::gatherings>, Collection<23, &ClusterState::stores>,
                   Collection<24, &ClusterState::parkedServices>, Collection<25, &ClusterState::groups>,
                   Collection<26, &ClusterState::workers>, Collection<27, &ClusterState::groupPartitions>,
                   Collection<28, &ClusterState::pins>, Collection<29, &ClusterState::queries>,
                   Collection<30, &ClusterState::userEvents>, Collection<31, &ClusterState::valueTtls>,
                   Collection<35, &ClusterState::ownerHistory>,
                   Collection<36, &ClusterState::sourceAddresses>,
                   Collection<37, &ClusterState::olderEvents>>;

// What HTTP calls the state of a partition.
enum class PartitionCondition : std::uint8_t {
  Active = 1,           // as many live owners as the replication factor asks for
  UnderReplicated = 2,  // fewer
  Offline = 3,          // owners, but none lives
  Unassigned = 4,       // no owners
  Moving = 5,           // Active or UnderReplicated, and a hand-over runs
};
std::string_view toString(PartitionCondition condition);
PartitionCondition conditionOf(const ClusterState& state, PartitionId partition);

// All that the hash of a state depends on. Small beside the state: whoever keeps it keeps no values alive,
// only the partition map, which most states share with their neighbours. From feature level 3 on, `header`
// includes the map's own hash, and `partitions` is empty.
struct StateHashInput {
  LogIndex index;
  std::uint64_t header = 0;
  std::shared_ptr<const PartitionMap> partitions;
  std::array<std::uint64_t, Collections::count> collections{};  // their hashes; 0: empty
};
StateHashInput hashInputOf(const ClusterState& state);

// Equal for equal content whatever the history, the batches and the snapshots on the way to it. O(owners)
// time below feature level 3; nothing in it depends on addresses, locale or time.
std::uint64_t stateHash(const StateHashInput& input);
inline std::uint64_t stateHash(const ClusterState& state) { return stateHash(hashInputOf(state)); }

}  // namespace clusterkit
