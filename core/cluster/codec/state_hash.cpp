// The hash of a state: what its maps have summed up already, and the parts that are no maps. Those are asked
// for with each commit, so their numbers go into it as they are and not by way of their records.
#include <chrono>
#include <concepts>

#include "cluster/codec/collections.hpp"
#include "cluster/model/consul_values.hpp"

namespace clusterkit {
namespace {

constexpr int kLastOfLevel0 = 13;  // field of the last collection that version 0.1.0 has
// From this level on, the hash covers the partition map by the map's own hash.
constexpr FeatureLevel kMapHashLevel = 3;

// The partition map is special: below kMapHashLevel, its owners go into the state's hash as they are.
template <class Each>
constexpr bool hasHash = requires(const ClusterState& state) {
  (state.*Each::member).hash();
};

// Order matters: each number is mixed with all before it.
class HashChain {
 public:
  explicit HashChain(HashSeed seed = {}) : seed_(seed) {}

  template <class... Part>
  void add(const Part&... parts) {
    ((sum_ = mixBits(sum_ ^ numberOf(parts))), ...);
  }
  std::uint64_t value() const { return sum_; }

 private:
  template <std::integral Value>
  static std::uint64_t numberOf(Value value) {
    return static_cast<std::uint64_t>(value);
  }
  template <class Value>
  requires std::is_enum_v<Value>
  static std::uint64_t numberOf(Value value) { return static_cast<std::uint64_t>(value); }
  template <class Tag>
  static std::uint64_t numberOf(Number<Tag> number) {
    return number.value;
  }
  static std::uint64_t numberOf(Duration duration) { return static_cast<std::uint64_t>(duration.count()); }
  static std::uint64_t numberOf(WallTime time) {
    return static_cast<std::uint64_t>(time.time_since_epoch().count());
  }
  std::uint64_t numberOf(const std::string& text) const { return sipHash(seed_, text); }

  HashSeed seed_;
  std::uint64_t sum_ = 0;
};

void add(HashChain& chain, const ClusterFacts& f) {
  chain.add(f.id, f.name, f.seed.value, f.partitionCount, f.replicationFactor, f.maxVoters, f.strategy,
            f.valueQuotaBytes, f.eventsRetain, f.idempotencyRetain, f.createdAt, f.earlier.size());
  for (const EarlierGeneration& generation : f.earlier) chain.add(generation.id, generation.end);
  if (f.settingsVersion > 0) chain.add(f.settingsVersion);
  for (const ClusterId adopted : f.adopted) chain.add(adopted);
  if (f.serviceQuotaBytes > 0) chain.add(f.serviceQuotaBytes);
}

void add(HashChain& chain, const LeaderRecord& l) { chain.add(l.member, l.node, l.term, l.electedAt); }

void add(HashChain& chain, const Rebalance& r) {
  chain.add(r.plan, r.trigger, r.triggerNode, r.handoff, r.phase, r.startedAt, r.partitionsToMove,
            r.partitionsMoved, r.partitionsDropped, r.nodesAffected.size());
  for (const NodeId& node : r.nodesAffected) chain.add(node);
  if (r.partitionsDeferred > 0) chain.add(r.partitionsDeferred);
}

void add(HashChain& chain, const RebalancePolicy& p) {
  chain.add(p.delay, p.grace, p.maxMoves, p.handoff, p.handoffTimeout, p.noWholeOwner, p.version, p.follow);
  if (p.evenAfter != Duration{}) chain.add(p.evenAfter);
  if (p.strictZones || p.massFailureGrace != Duration{}) chain.add(p.strictZones, p.massFailureGrace);
  if (p.removeAfter != Duration{}) chain.add(p.removeAfter);
}

void add(HashChain& chain, const FinishedRebalance& f) {
  add(chain, f.rebalance);
  chain.add(f.outcome, f.finishedAt);
}

template <class Part>
void add(HashChain& chain, const std::optional<Part>& part) {
  chain.add(part.has_value());
  if (part) add(chain, *part);
}

// All that stands in the header of a snapshot.
std::uint64_t headerHash(const ClusterState& state) {
  HashChain chain(state.facts->seed);
  chain.add(state.appliedIndex, state.appliedTerm, state.lastStamp, state.mapEpoch(), state.topologyIndex,
            state.nextIdempotencySequence, state.idempotencyHorizon, state.nextEvent);
  add(chain, *state.facts);
  add(chain, state.leader);
  add(chain, state.rebalance);
  add(chain, state.lastRebalance);
  if (state.level >= kFirstLevel) chain.add(state.level);
  if (state.rebalancePolicy) add(chain, *state.rebalancePolicy);
  if (state.accessClosed) chain.add(state.accessClosed);
  if (state.longestLease + state.lockWait > Duration{}) chain.add(state.longestLease, state.lockWait);
  if (state.restoredAt != WallTime{}) chain.add(state.restoredAt);
  if (state.level >= kMapHashLevel) chain.add(state.partitions->hash());
  if (const ConsulIndex& index = state.consulIndex; state.level >= kConsulIndexLevel && index.changedAt)
    chain.add(index.changedAt, index.forgottenAt, index.deletedAt.hash());
  if (state.level >= kDataHookLevel && state.tracksCopies) chain.add(state.trackedSince);
  if (const auto& last = state.lastRebalance;
      state.level >= kOutdatedCancellationLevel && last && last->isOutdated)
    chain.add(last->isOutdated);
  if (state.level >= kProtectionLevel && (state.accessProtected || state.checksHost))
    chain.add(state.accessProtected, state.checksHost);
  return chain.value();
}

}  // namespace

std::uint64_t contentHash(HashSeed seed, const EntryOf<IdempotencyRecord>& entry) {
  HashChain chain(seed);
  const IdempotencyRecord& record = entry.value;
  const Outcome& outcome = record.outcome;
  chain.add(record.digest, record.sequence, outcome.code, outcome.index, outcome.version);
  if (!record.hashOmitsMessage) chain.add(outcome.message);
  if (outcome.condition) chain.add(*outcome.condition);
  for (const OperationResult& result : outcome.results)
    chain.add(result.version, result.deleted, *result.bytes);
  return chain.value();
}

StateHashInput hashInputOf(const ClusterState& state) {
  static const auto kEmptyMap = std::make_shared<const PartitionMap>();
  StateHashInput input{
      state.appliedIndex, headerHash(state), state.level >= kMapHashLevel ? kEmptyMap : state.partitions, {}};
  std::size_t next = 0;
  Collections::forEach([&]<class Each>() {
    if constexpr (hasHash<Each>) input.collections[next] = (state.*Each::member).hash();
    ++next;
  });
  return input;
}

std::uint64_t stateHash(const StateHashInput& input) {
  HashChain chain;
  const PartitionMap& map = *input.partitions;
  chain.add(input.header, map.partitionCount());
  for (std::uint32_t p = 0; p < map.partitionCount(); ++p) {
    chain.add(map.epochOf(PartitionId(p)));
    for (const MemberId owner : map.ownersOf(PartitionId(p))) chain.add(owner);
  }
  std::size_t next = 0;
  Collections::forEach([&]<class Each>() {
    const std::uint64_t hash = input.collections[next++];
    if constexpr (!hasHash<Each>) return;
    // A later one says where it belongs, and nothing while it is empty: older versions do not have it.
    if (Each::field <= kLastOfLevel0)
      chain.add(hash);
    else if (hash != 0)
      chain.add(Each::field, hash);
  });
  return chain.value();
}

}  // namespace clusterkit
