// Transactions on values: if all conditions hold, all operations are made at one index; otherwise none is.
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
// Keys and values together: half of the default `max_entry` of the consensus plugins.
inline constexpr std::size_t kMaxTransactionBytes = 2 * 1024 * 1024;
inline constexpr std::size_t kMaxReadBytes = 4 * 1024 * 1024;  // all gets together
// Each deleted value is an event, and takes time on the node loop. This is half of the default `events.retain`.
inline constexpr std::size_t kMaxDeletedAtOnce = 5000;
// The results of all transactions that are kept for repeated requests, by weightOfResults().
inline constexpr std::uint64_t kMaxKeptResultBytes = 32 * 1024 * 1024;

// With a fence: it holds. Otherwise the key has this version, or without a version, any.
struct ValueCondition {
  std::string key;
  std::optional<std::uint64_t> version = {};  // 0: there is no value
  std::optional<Fence> fence = {};
};

struct ValueOperation {
  enum class Kind : std::uint8_t { Put = 1, Delete = 2, DeletePrefix = 3, Get = 4 };
  Kind kind = Kind::Put;
  std::string key;          // or the prefix
  SharedText bytes = {};    // Put
  Duration ttl = {};        // Put; 0: none
  std::uint64_t limit = 0;  // DeletePrefix: only so many, the lowest keys; 0: all
};
std::string_view toString(ValueOperation::Kind kind);

// Each operation finds what those before it have left. Outcome::results has one for each. Events tell only what is
// different afterwards: one for each key.
struct ChangeValues {
  static constexpr std::string_view name = "change_values";
  static constexpr std::uint32_t since = 2;
  std::vector<ValueCondition> conditions;
  std::vector<ValueOperation> operations;
};
Outcome applyBody(ApplyStep& step, const ChangeValues& command);
// What is wrong with it in any state; none: nothing is.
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
