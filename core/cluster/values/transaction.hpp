// Transactions on the key-value store. If all conditions hold, all operations are applied at one log index.
// Otherwise none is.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/shared_text.hpp"
#include "cluster/fields/record_fields.hpp"
#include "cluster/groups/fence.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

struct ApplyStep;
struct Outcome;

inline constexpr std::size_t kMaxConditions = 128, kMaxOperations = 128;
// The limit for all keys and values of a transaction. It is half the default `max_entry` of the consensus
// plugins.
inline constexpr std::size_t kMaxTransactionBytes = 2 * 1024 * 1024;
inline constexpr std::size_t kMaxReadBytes = 4 * 1024 * 1024;  // The limit is for all gets together.
// Each deleted value causes an event and takes time on the node loop. The limit is half the default
// `events.retain`.
inline constexpr std::size_t kMaxDeletedAtOnce = 5000;
// The limit for all transaction results that are kept for idempotent retries, measured by weightOfResults().
inline constexpr std::uint64_t kMaxKeptResultBytes = 32 * 1024 * 1024;

// A condition of a transaction. If `fence` is set, that lock or grant must still be held. Otherwise `key`
// must have `version`. If `version` is unset, the key must exist.
struct ValueCondition {
  std::string key;
  std::optional<std::uint64_t> version = {};  // 0 requires that the key does not exist.
  std::optional<Fence> fence = {};
};

struct ValueOperation {
  enum class Kind : std::uint8_t { Put = 1, Delete = 2, DeletePrefix = 3, Get = 4 };
  Kind kind = Kind::Put;
  std::string key;          // For DeletePrefix, this is the prefix.
  SharedText bytes = {};    // Only Put uses the bytes.
  Duration ttl = {};        // Only Put uses the TTL. 0 means that the value does not expire.
  std::uint64_t limit = 0;  // DeletePrefix deletes at most this many keys, lowest first. 0 means all.
};
std::string_view toString(ValueOperation::Kind kind);

// ChangeValues is a transaction. Each operation sees the effects of those before it, and Outcome::results has
// one result for each. Events report only the net effect, with at most one event per key.
struct ChangeValues {
  static constexpr std::string_view name = "change_values";
  static constexpr std::uint32_t since = 2;
  std::vector<ValueCondition> conditions;
  std::vector<ValueOperation> operations;
};
Outcome applyBody(ApplyStep& step, const ChangeValues& command);
// Returns the refusal for a transaction that is invalid in any state, or nullopt if it is well-formed.
std::optional<Outcome> badTransaction(const ChangeValues& command);

namespace fields {

auto tableOf(Type<ValueCondition>)
    -> Table<Data<1, &ValueCondition::key>, OptionalVarint<2, &ValueCondition::version>,
             Message<3, &ValueCondition::fence>>;
auto tableOf(Type<ValueOperation>)
    -> Table<Word<1, &ValueOperation::kind>, Data<2, &ValueOperation::key>, Data<3, &ValueOperation::bytes>,
             Varint<4, &ValueOperation::ttl>, Varint<5, &ValueOperation::limit>>;
auto tableOf(Type<ChangeValues>)
    -> Table<Message<1, &ChangeValues::conditions>, Message<2, &ChangeValues::operations>>;

}  // namespace fields
}  // namespace clusterkit
