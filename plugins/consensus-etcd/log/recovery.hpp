// The table clusterkit.consensus.recovery/1, which interprets the store of a stopped node. It needs no
// engine.
#pragma once

#include <clusterkit/consensus.hpp>
#include <cstdint>
#include <string>

namespace clusterkit::etcd::recovery {

// Points `command` at the data of a command entry. Returns CK_NOT_FOUND for the other entry types. Throws
// Error(CK_CORRUPT) for an unknown type.
ck_status commandOf(const ck_log_entry& entry, ck_span& command);
// Returns the size of the newest member list in the snapshot and the log. Throws Error(CK_CORRUPT) if either
// cannot be decoded.
std::uint64_t memberCount(const ck_store_image& image, const ck_log_entry* log, std::uint64_t length);
// Returns the configuration for a snapshot at `index` in which `member` is the only member.
std::string soleConfig(std::uint64_t index, const ck_peer& member);

// `Plugin` is the class that CK_CONSENSUS names.
template <class Plugin>
inline constexpr ck_consensus_recovery_1 table{
    sizeof(ck_consensus_recovery_1), 0,
    [](void* self, const ck_log_entry* entry, ck_span* command, ck_error* error) noexcept {
      return sdk::guardedError<Plugin>(self, error, [&](Plugin&) { return commandOf(*entry, *command); });
    },
    [](void* self, const ck_store_image* image, const ck_log_entry* log, std::uint64_t length,
       std::uint64_t* count, ck_error* error) noexcept {
      return sdk::guardedError<Plugin>(self, error, [&](Plugin&) {
        *count = memberCount(*image, log, length);
        return CK_OK;
      });
    },
    [](void* self, std::uint64_t index, const ck_peer* member, ck_span* config, ck_error* error) noexcept {
      return sdk::guardedError<Plugin>(self, error, [&](Plugin&) {
        std::string& kept = static_cast<sdk::Instance<Plugin>*>(self)->keep;
        kept = soleConfig(index, *member);
        *config = span(kept);
        return CK_OK;
      });
    }};

}  // namespace clusterkit::etcd::recovery
