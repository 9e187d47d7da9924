// Requests that carry a key are applied once. Results are kept for the last `idempotencyRetain` keys, in the
// order of the log; of ten times as many older keys a fingerprint remains, enough to refuse a late
// repetition. What transactions returned is also bounded in bytes.
#include "cluster/apply/apply_step.hpp"
#include "cluster/codec/collections.hpp"
#include "cluster/values/kept_results.hpp"

namespace clusterkit {
namespace {

// With each command. More than one is due only after `idempotencyRetain` was lowered.
constexpr int kForgottenAtOnce = 100;
constexpr int kFingerprintsAtOnce = 20;  // for each of them
// From this level on, a request is too old to retry only if even the fingerprint of its key may be gone.
constexpr FeatureLevel kFingerprintHorizonLevel = 3;
// From this level on, the state hash does not cover the wording of refusals.
constexpr FeatureLevel kUnhashedMessageLevel = 6;

bool omitsMessages(const ClusterState& state) { return state.level >= kUnhashedMessageLevel; }

std::uint64_t fingerprint(HashSeed seed, std::string_view key) { return sipHash(seed, key); }

void retireOldest(ApplyStep& step) {
  ClusterState& state = step.state;
  const auto* oldest = state.idempotencyOrder.first();
  const std::string sequenceKey = oldest->key;
  const std::string key = oldest->value;
  const std::uint64_t print = fingerprint(step.seed(), key);
  const std::uint64_t sequence = BigEndianKey::read(sequenceKey);
  state.idempotencyHorizon = std::max(state.idempotencyHorizon, state.idempotency.find(key)->outcome.index);
  state.idempotencyOrder.erase(sequenceKey);
  state.keptResults.erase(sequenceKey);
  state.idempotency.erase(key);
  // Two keys with one fingerprint: the newer one stays, in the newer place.
  if (const auto* twin = state.retiredKeys.find(BigEndianKey(print)))
    state.retiredOrder.erase(BigEndianKey(twin->sequence));
  put(state.retiredKeys, step.seed(), {print, sequence});
  state.retiredOrder.set(BigEndianKey(sequence), print, 0);
  const std::uint64_t limit = state.facts->idempotencyRetain * kRetiredKeysPerRecord;
  for (int i = 0; i < kFingerprintsAtOnce && state.retiredKeys.size() > limit; ++i) {
    const std::string first = state.retiredOrder.first()->key;
    state.retiredKeys.erase(BigEndianKey(state.retiredOrder.first()->value));
    state.retiredOrder.erase(first);
  }
}

// Only this record loses its outcome. To retire all older ones would let a few large reads refuse the repeated
// requests of every other client.
void dropOldestResults(ApplyStep& step) {
  ClusterState& state = step.state;
  const std::string key = state.keptResults.first()->value;
  const IdempotencyRecord& record = *state.idempotency.find(key);
  const Outcome forgotten{OutcomeCode::IdempotencyExpired, record.outcome.index, 0,
                          "the transaction was applied at index " +
                              std::to_string(record.outcome.index.value) +
                              ", but its results are no longer kept; it was not applied again"};
  state.keptResults.erase(BigEndianKey(record.sequence));
  put(state.idempotency, step.seed(), key, {record.digest, record.sequence, forgotten, omitsMessages(state)});
}

// Returns true if a key that was first used after `index` may have left neither a result nor a fingerprint.
// Those belong to the newest keys, and a log entry has at most one key.
bool mayHaveForgottenSince(const ClusterState& state, LogIndex index) {
  if (index >= state.idempotencyHorizon) return false;
  return state.level < kFingerprintHorizonLevel ||
         state.appliedIndex.value - index.value > state.idempotency.size() + state.retiredKeys.size();
}

}  // namespace

std::optional<Outcome> findRepeated(const ClusterState& state, const Idempotency& request,
                                    std::uint64_t digest) {
  if (request.key.empty() || request.key.size() > kMaxIdempotencyKeyBytes) {
    return refused(OutcomeCode::InvalidArgument, "an idempotency key must have 1 to 255 bytes");
  }
  if (const auto* record = state.idempotency.find(request.key)) {
    if (record->digest == digest) return record->outcome;
    return refused(OutcomeCode::IdempotencyConflict, "this idempotency key was used with another request");
  }
  const bool retired =
      state.retiredKeys.find(BigEndianKey(fingerprint(state.facts->seed, request.key))) != nullptr;
  const bool tooOld = request.knownIndex && mayHaveForgottenSince(state, request.knownIndex);
  if (retired || tooOld) {
    return refused(
        OutcomeCode::IdempotencyExpired,
        "the result for this idempotency key is no longer known; the request was not applied again");
  }
  return std::nullopt;
}

void rememberOutcome(ApplyStep& step, const Idempotency& request, std::uint64_t digest,
                     const Outcome& outcome) {
  ClusterState& state = step.state;
  const std::uint64_t sequence = state.nextIdempotencySequence++;
  put(state.idempotency, step.seed(), request.key, {digest, sequence, outcome, omitsMessages(state)});
  state.idempotencyOrder.set(BigEndianKey(sequence), request.key, 0);
  const std::uint64_t weight = weightOfLargeResults(outcome.results);
  if (weight == 0) return;
  state.keptResults.set(BigEndianKey(sequence), request.key, 0, weight);
  while (state.keptResults.weight() > kMaxKeptResultBytes) dropOldestResults(step);
}

void forgetOutcomes(ApplyStep& step) {
  const ClusterState& state = step.state;
  for (int i = 0; i < kForgottenAtOnce && state.idempotency.size() > state.facts->idempotencyRetain; ++i) {
    step.spend();
    retireOldest(step);
  }
}

}  // namespace clusterkit
