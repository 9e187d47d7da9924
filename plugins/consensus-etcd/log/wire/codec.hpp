// Encodes and decodes the records. A value is a version byte, a protobuf message that tables of fields
// describe, and a CRC-64 of both. All functions are pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "log/wire/records.hpp"

namespace clusterkit::etcd {

// Encodes a Position, Members, Checkpoint, Manifest, Leader, Successor, Holder or Note.
template <class Value>
std::string encode(const Value& value);
// Decodes the result of encode(). Returns nothing for another version, for damaged bytes, and for a value
// that no node would write.
template <class Value>
std::optional<Value> decode(std::string_view bytes);

// Encodes the value of a batch's key. The body is left out if the batch has parts.
std::string encodeBatch(const Batch& batch);
// Decodes the header and copies the body; decodeBody() yields the entries. Returns nothing for invalid bytes.
std::optional<Batch> decodeBatch(std::string_view bytes);

// The maximum number of bytes that an entry adds to a body, apart from its data.
inline constexpr std::uint64_t kEntryFraming = 16;
std::string encodeBody(const Batch& batch);
// Fills `entries` from `body`. Returns false if the body is invalid, or if its entries do not lead from
// `before` to `after`.
bool decodeBody(Batch& batch);

// Encodes the value of the key `owner` as text, so that an operator can read it with etcdctl.
std::string encodeOwner(std::uint64_t cluster);
std::optional<std::uint64_t> decodeOwner(std::string_view bytes);

// Encodes the value of the key `ticket`: both numbers as hex64() writes them.
std::string encodeTicket(std::uint64_t cluster, std::uint64_t ticket);
// Returns whether the id `log` precedes `than` in one cluster's history, by a recovery or a change of the
// consensus. Neither of two recoveries from one generation precedes the other.
bool isEarlierLog(std::uint64_t log, std::uint64_t than);
// Returns whether a value of the key `ticket` reserves the prefix for the log `cluster` or an earlier one.
bool mayReplaceTicket(std::string_view bytes, std::uint64_t cluster);

// Parses exactly what hex64() writes. Returns nothing for any other text.
std::optional<std::uint64_t> numberInHex(std::string_view sixteenDigits);

}  // namespace clusterkit::etcd
