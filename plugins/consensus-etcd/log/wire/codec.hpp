// The bytes of the records: a version byte, protobuf by tables of fields, and a CRC-64 of both. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "log/wire/records.hpp"

namespace clusterkit::etcd {

// For Position, Members, Checkpoint, Manifest, Leader, Wish, Holder and Note.
template <class Value>
std::string encode(const Value& value);
// Nothing for another version, for damaged bytes, and for a value that no node writes.
template <class Value>
std::optional<Value> decode(std::string_view bytes);

// The value of a key of the log. With parts, the body is left out.
std::string encodeBatch(const Batch& batch);
std::optional<Batch> decodeBatch(std::string_view bytes);

// At most what an entry adds to a body beside its data.
inline constexpr std::uint64_t kEntryFraming = 16;
std::string encodeBody(const Batch& batch);
// Fills the entries from the body. False when they do not lead from `before` to `after`.
bool decodeBody(Batch& batch);

// Text, so that an operator can read it with etcdctl.
std::string encodeOwner(std::uint64_t cluster);
std::optional<std::uint64_t> decodeOwner(std::string_view bytes);

std::optional<std::uint64_t> numberInHex(std::string_view sixteenDigits);

}  // namespace clusterkit::etcd
