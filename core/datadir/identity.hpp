// Who this data folder is: the member id minted with it, and the cluster it belongs to. Kept in the store, so
// that it lives and dies with the log that it vouches for.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "base/call_outcome.hpp"
#include "clusterkit/types.hpp"
#include "host/ports/store_port.hpp"

namespace clusterkit {

struct Identity {
  MemberId member;
  ClusterId cluster;       // 0: not part of a cluster yet
  std::uint64_t boot = 0;  // of the last start; NodeSpec::boot
  std::string nodeId;      // of the configuration that first used the folder
  // The later generation of the cluster that left this folder behind; 0: none known.
  ClusterId supersededBy = {};

  friend bool operator==(const Identity&, const Identity&) = default;
};

// Of a start after `last`: the time, where the clock allows, so that an older copy of the folder that was put back
// does not use a number again. What the log holds of the first run under it would answer this one's clients.
std::uint64_t nextBoot(std::uint64_t last, WallTime now);

// The name of its value in the store.
inline constexpr std::string_view kIdentityName = "core.identity";

std::string encodeIdentity(const Identity& identity);
std::optional<Identity> decodeIdentity(std::string_view text);

// The line that refuses a start under another node.id.
std::string belongsToAnother(const std::filesystem::path& dataDir, const Identity& identity,
                             const std::string& nodeId);

// Nothing when the folder is new. Everything [loop].
void loadIdentity(StorePort& store, UniqueFunction<void(Result<std::optional<Identity>>)> done);
void saveIdentity(StorePort& store, const Identity& identity, CallHandler done);

}  // namespace clusterkit
