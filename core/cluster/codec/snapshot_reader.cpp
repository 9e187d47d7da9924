#include <algorithm>
#include <cstring>
#include <limits>
#include <stdexcept>

#include "cluster/codec/event_codec.hpp"
#include "cluster/codec/snapshot.hpp"
#include "cluster/codec/snapshot_format.hpp"
#include "cluster/model/consul_values.hpp"
#include "cluster/model/services.hpp"
#include "cluster/quota/older_events.hpp"
#include "cluster/values/kept_results.hpp"

namespace clusterkit {

// Cuts the stream into records and puts them into a state.
class SnapshotReader::Parser {
 public:
  bool feed(std::string_view bytes) {
    if (!fault_.empty()) return false;
    buffer_.append(bytes);
    std::string_view rest = buffer_;
    while (takeOne(rest)) {
    }
    buffer_.erase(0, buffer_.size() - rest.size());
    return fault_.empty();
  }

  std::variant<ClusterState, SnapshotError> finish() {
    if (fault_.empty()) fault_ = buffer_.empty() ? complete() : "the snapshot ends inside a record";
    if (newer_ && fault_.empty()) return SnapshotError{tooNew(newer_->level), newer_};
    if (!fault_.empty()) return SnapshotError{newer_ ? fault_ + "; " + tooNew(newer_->level) : fault_};
    return std::move(state_);
  }

 private:
  static constexpr int kEnd = std::numeric_limits<int>::max();

  // The first fault counts: it says the most.
  bool fail(std::string fault) {
    if (fault_.empty()) fault_ = std::move(fault);
    return false;
  }

  // Takes the next whole part off `rest`; false when more bytes are needed or the input is broken.
  bool takeOne(std::string_view& rest) {
    if (!begun_) {
      if (rest.size() < kSnapshotMagic.size()) return false;
      if (!rest.starts_with(kSnapshotMagic)) return fail("this is no snapshot of the state");
      rest.remove_prefix(kSnapshotMagic.size());
      begun_ = true;
    }
    std::uint32_t length = 0;
    if (rest.size() < kSnapshotLengthBytes) return false;
    std::memcpy(&length, rest.data(), kSnapshotLengthBytes);
    if (length > kMaxSnapshotRecordBytes) return fail("a record is too long");
    if (rest.size() < kSnapshotLengthBytes + length) return false;
    fields::Input in(rest.substr(kSnapshotLengthBytes, length));
    const fields::Tag tag = in.readTag();
    std::string_view record;
    if (fields::typeIn(tag) != fields::WireType::Bytes || !in.readBytes(record) || !in.isAtEnd() ||
        !take(static_cast<int>(fields::numberIn(tag)), record))
      return fail("record " + std::to_string(records_) + " is damaged or out of place");
    ++records_;
    rest.remove_prefix(kSnapshotLengthBytes + length);
    return true;
  }

  // False for a record that does not fit.
  bool take(int field, std::string_view record) {
    const int place = field == kTrailerField ? kEnd : field;
    if (lastPlace_ == kEnd || place < lastPlace_ || (lastPlace_ == 0) != (field == kHeaderField))
      return false;
    lastPlace_ = place;
    if (field == kHeaderField) return takeHeader(record);
    if (field == kTrailerField) return takeTrailer(record);
    bool taken = newer_.has_value();  // A newer level may have further collections.
    Collections::forEach([&]<class Each>() {
      if (Each::field == field)
        taken = newer_ ? summarize(state_.*Each::member, record) : takeInto(state_.*Each::member, record);
    });
    return taken;
  }

  bool takeHeader(std::string_view record) {
    SnapshotHeader header;
    const bool known = fields::decode(record, header) && header.format == 1;
    header.level += header.furtherLevels;
    if (header.level > kNewestLevel) {
      newer_ = {header.level, header.founded ? header.founded->id : ClusterId(), header.appliedIndex,
                header.lastStamp};
      return true;
    }
    if (!known || (header.founded && !checkFacts(*header.founded).empty())) return false;
    header.facts = state_.facts;
    if (header.founded) header.facts = std::make_shared<const ClusterFacts>(*std::move(header.founded));
    mapEpoch_ = header.mapEpoch;
    static_cast<StateHeader&>(state_) = header;
    state_.seedMaps(state_.facts->seed);
    takeConsulIndex(header);
    return true;
  }

  void takeConsulIndex(const SnapshotHeader& header) {
    if (state_.level < kConsulIndexLevel) return countConsulAsChanged(state_);
    ConsulIndex& index = state_.consulIndex;
    index.changedAt = header.consulChangedAt;
    index.forgottenAt = header.consulForgottenAt;
    index.recentSince = state_.appliedIndex;
    for (const ConsulDeletion& deletion : header.consulDeletions)
      addDeletion(index, deletion.key, deletion.index);
  }

  bool takeTrailer(std::string_view record) {
    if (!fields::decode(record, trailer_)) return false;
    trailer_.stateHash += trailer_.furtherHash;
    if (newer_) newer_->hash = trailer_.stateHash;
    return trailer_.records == records_;
  }

  // These take the records of a newer level, which cannot be validated.
  bool summarize(const auto&, std::string_view) { return true; }
  bool summarize(const PersistentMap<StoredValue>&, std::string_view) {
    ++newer_->values;
    return true;
  }
  bool summarize(const PersistentMap<std::shared_ptr<const NodeRecord>>&, std::string_view record) {
    NodeRecord node;
    if (!fields::tableFor(node).read(record, node)) return false;
    newer_->nodes.push_back(node.spec.id);
    return true;
  }

  template <class V>
  bool takeInto(PersistentMap<V>& collection, std::string_view record) {
    EntryOf<V> entry;
    if (!fields::decode(record, recordOf(entry))) return false;
    if constexpr (requires { keyOf(entry.value); }) entry.key = keyOf(entry.value);
    return admit(entry) && put(collection, state_.facts->seed, std::move(entry));
  }

  bool takeInto(std::shared_ptr<const PartitionMap>&, std::string_view record) {
    PartitionRecord in;
    if (!fields::decode(record, in) || in.partition.value != partitions_.size() ||
        in.partition.value >= state_.facts->partitionCount || !areMembers(in.owners))
      return false;
    partitions_.push_back({std::move(in.owners), in.epoch});
    return true;
  }

  bool takeInto(EventWindow& events, std::string_view record) {
    ClusterEvent event;
    if (!readEvent(record, event) || event.seq >= state_.nextEvent) return false;
    if (!events.empty() && events.newest().value + 1 != event.seq.value) return false;
    events.append(event.seq, event.body.index(), encodeEvent(event));
    return true;
  }

  bool takeInto(PersistentMap<OlderEvent>&, std::string_view record) {
    ClusterEvent event;
    return readEvent(record, event) && event.seq < state_.oldestEvent() &&
           keepAsOlderEvent(state_, event.seq, event.body.index(), encodeEvent(event));
  }

  // What must hold of an entry beside those before it, and the maps that follow from it.
  bool admit(const auto& entry) { return fits(entry); }
  bool admit(const EntryOf<std::shared_ptr<const NodeRecord>>& node) {
    const MemberId member = node.value->spec.member;
    return !node.key.empty() && member && state_.nodesByMember.set(BigEndianKey(member), node.value, 0);
  }
  // Who was removed for good is no member any more.
  bool admit(const EntryOf<Tombstone>& tombstone) { return !state_.findNode(tombstone.value.member); }
  bool admit(const EntryOf<OwnerChange>& some) {
    return !some.value.owners.empty() && some.value.partition.value < partitions_.size();
  }
  bool admit(const EntryOf<Handoff>& handoff) {
    return !handoff.value.target.empty() && (!handoff.value.waiting.empty() || state_.tracksCopies) &&
           areMembers(handoff.value.target) && handoff.value.partition.value < partitions_.size();
  }
  bool admit(const EntryOf<CopiesRecord>& copies) {
    const CopiesRecord& record = copies.value;
    if (state_.tracksCopies)
      return !record.whole.empty() && areOwners(record.partition, record.whole) &&
             areMembers(record.assigned) && areMembers(record.earlier);
    if (record.emptied && !(record.whole.empty() && areOwners(record.partition, {record.emptied})))
      return false;
    return (!record.whole.empty() || state_.level >= kStoreLevel) &&
           areOwners(record.partition, record.whole) && areOwners(record.partition, record.earlier);
  }
  bool admit(const EntryOf<GatheringRecord>& gathering) {
    Owners offering;
    for (const Offer& offer : gathering.value.offers) offering.push_back(offer.member);
    return areOwners(gathering.value.newest.partition, offering);
  }
  bool admit(const EntryOf<StoreRecord>& store) {
    return std::ranges::all_of(store.value.lastCopies, [this](PartitionId id) { return areOwners(id, {}); });
  }
  bool admit(const EntryOf<PrimaryPin>& pin) {
    return pin.value.partition.value < partitions_.size() && state_.findNode(pin.value.node) != nullptr;
  }
  bool admit(const EntryOf<OwnerHistory>& history) {
    return history.value.partition.value < partitions_.size() && fits(history);
  }
  bool admit(const EntryOf<SourceAddresses>& sources) {
    return state_.level >= kSourceAddressLevel && state_.findNode(sources.value.member) != nullptr &&
           fits(sources);
  }
  bool admit(const EntryOf<Session>& session) {
    indexChecks(state_, session.key, session.value.spec);
    return !session.key.empty();
  }
  // What is locked has a value. Those of Consul's clients come later.
  bool admit(const EntryOf<LockRecord>& entry) {
    const LockRecord& lock = entry.value;
    return state_.sessions.find(lock.session) &&
           (lock.space == LockSpace::Consul || state_.findValue(lock.key)) &&
           state_.heldLocks.set(lock.session + entry.key, entry.key, 0);
  }
  bool admit(const EntryOf<ValueTtl>& lives) {
    return isValueTtl(lives.value.ttl) && state_.findValue(lives.key);
  }
  bool admit(const EntryOf<ServicePointer>& service) {
    const ServiceRecord& record = *service.value;
    const bool hasNode = record.external ? record.ofNode() || findService(state_, record.node, "")
                                         : state_.findNode(record.node) != nullptr;
    return fits(service) && hasNode && addToIndex(state_.serviceIndex, service.value);
  }
  bool admit(const EntryOf<QueryPointer>& query) {
    const std::string& session = query.value->session;
    return fits(query) && (session.empty() || state_.sessions.find(session)) &&
           addToIndex(state_.queryIndex, query.value);
  }
  bool admit(const EntryOf<IdempotencyRecord>& result) {
    const std::uint64_t sequence = result.value.sequence;
    if (const std::uint64_t weight = weightOfLargeResults(result.value.outcome.results); weight > 0)
      state_.keptResults.set(BigEndianKey(sequence), result.key, 0, weight);
    return sequence < state_.nextIdempotencySequence &&
           state_.idempotencyOrder.set(BigEndianKey(sequence), result.key, 0);
  }
  bool admit(const EntryOf<RetiredKey>& retired) {
    const auto [fingerprint, sequence] = retired.value;
    return sequence < state_.nextIdempotencySequence &&
           state_.retiredOrder.set(BigEndianKey(sequence), fingerprint, 0);
  }

  bool admit(const EntryOf<Group>& group) {
    return !group.value.splitting ||
           (group.value.formerCount > 0 && group.value.formerCount < group.value.partitions);
  }
  bool admit(const EntryOf<WorkerRecord>& worker) {
    return state_.groups.find(worker.value.group) != nullptr;
  }
  bool admit(const EntryOf<GroupPartitionPointer>& entry) {
    const GroupPartition& partition = *entry.value;
    if (partition.state == GrantState::Free)
      return partition.worker.empty() && state_.groups.find(partition.group);
    return state_.findWorker(partition.group, partition.worker) &&
           state_.partitionsByWorker.set(keyAtWorker(partition), entry.value, 0);
  }

  bool areMembers(const Owners& members) const {
    return std::all_of(members.begin(), members.end(), [this](MemberId m) { return state_.findNode(m); });
  }

  bool areOwners(PartitionId partition, const Owners& members) const {
    if (partition.value >= partitions_.size()) return false;
    const Owners& owners = partitions_[partition.value].owners;
    return std::ranges::all_of(members, [&owners](MemberId m) { return std::ranges::count(owners, m) > 0; });
  }

  // Empty when the state is whole and has the hash that the trailer names.
  std::string complete() {
    if (lastPlace_ != kEnd) return "the snapshot ends before its trailer";
    if (newer_) return {};
    if (partitions_.size() != (state_.exists() ? state_.facts->partitionCount : 0))
      return "the snapshot does not have all partitions";
    try {
      state_.partitions = std::make_shared<const PartitionMap>(partitions_, mapEpoch_);
    } catch (const std::invalid_argument& error) {
      return error.what();
    }
    for (const auto& entry : state_.pendingMoves) {
      if (!areMembers(entry.value.owners)) return "a pending move has an owner that is no member";
    }
    const bool moves = !state_.pendingMoves.empty() || !state_.handoffs.empty();
    if (moves != state_.rebalance.has_value()) return "the moves and the rebalance do not belong together";
    if (!state_.events.empty() && state_.events.newest().value + 1 != state_.nextEvent.value)
      return "the newest events are missing";
    for (auto lock = state_.locks.from(lockName(LockSpace::Consul, "")); lock; ++lock)
      if (!state_.consulValues.find(lock->value.key)) return "a lock has no value";
    countAsChanged(state_);
    state_.sessionsChangedAt = state_.groupsChangedAt = state_.queryIndex.changedAt = state_.appliedIndex;
    // A change of the handoff mode changes the map without raising the topology index.
    const LogIndex policyIndex(state_.rebalancePolicy ? state_.rebalancePolicy->version : 0);
    state_.mapChanges = ChangeLog<PartitionId>(std::max(state_.topologyIndex, policyIndex));
    if (state_.exists()) state_.health = computeHealth(state_);
    const std::uint64_t hash = stateHash(state_);
    if (hash == trailer_.stateHash) return {};
    return "the state has the hash " + hex64(hash) + ", the trailer names " + hex64(trailer_.stateHash);
  }

  std::string buffer_;
  std::string fault_;
  ClusterState state_;
  std::vector<PartitionMap::Entry> partitions_;
  Epoch mapEpoch_;
  SnapshotTrailer trailer_;
  std::optional<SnapshotSummary> newer_;
  std::uint64_t records_ = 0;
  int lastPlace_ = 0;
  bool begun_ = false;
};

SnapshotReader::SnapshotReader() : parser_(std::make_unique<Parser>()) {}
SnapshotReader::~SnapshotReader() = default;
SnapshotReader::SnapshotReader(SnapshotReader&&) noexcept = default;
SnapshotReader& SnapshotReader::operator=(SnapshotReader&&) noexcept = default;

bool SnapshotReader::feed(std::string_view bytes) { return parser_->feed(bytes); }

std::variant<ClusterState, SnapshotError> SnapshotReader::finish() { return parser_->finish(); }

std::variant<ClusterState, SnapshotError> readSnapshot(std::string_view bytes) {
  SnapshotReader reader;
  reader.feed(bytes);
  return reader.finish();
}

}  // namespace clusterkit
