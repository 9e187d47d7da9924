// The weights of records, in bytes, as their quotas count them. A weight must be the same on every machine,
// so it never uses sizeof.
#pragma once

#include <cstdint>
#include <string_view>

#include "cluster/model/state.hpp"

namespace clusterkit {

// This much of a check's output is always counted, so there is always space for it.
inline constexpr std::uint64_t kReservedOutputBytes = 256;

std::uint64_t checkWeight(const CheckSpec& check);  // The weight includes kReservedOutputBytes.
std::uint64_t serviceWeight(const ServiceRecord& service);
std::uint64_t sessionWeight(const SessionSpec& session);
std::uint64_t lockWeight(std::string_view key);
std::uint64_t tokenWeight(std::string_view name, const AccessToken& token);
std::uint64_t queryWeight(const PreparedQuery& query);

inline std::uint64_t weightOf(const PersistentMap<ServicePointer>::Entry& entry) {
  return serviceWeight(*entry.value);
}
inline std::uint64_t weightOf(const PersistentMap<ParkedService>::Entry& entry) {
  return entry.value.service ? serviceWeight(*entry.value.service) : 0;
}
inline std::uint64_t weightOf(const Sessions::Entry& entry) { return sessionWeight(entry.value.spec); }
inline std::uint64_t weightOf(const Locks::Entry& entry) { return lockWeight(entry.value.key); }
inline std::uint64_t weightOf(const AccessTokens::Entry& entry) {
  return tokenWeight(entry.key, entry.value);
}
inline std::uint64_t weightOf(const PersistentMap<QueryPointer>::Entry& entry) {
  return queryWeight(*entry.value);
}

}  // namespace clusterkit
