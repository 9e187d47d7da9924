// A pure function that decides whether a stopping store may end, from the map and the store's own state.
#pragma once

#include "clients/cpp/sharding/ownership.hpp"

namespace clusterkit {

// StopProgress says how far a stopping store has handed its partitions over.
enum class StopProgress : std::uint8_t {
  Unreported,  // The cluster does not know of the stop yet.
  Waiting,     // Writes of this store are in progress, or another owner is about to take over.
  Needed,      // A partition depends on this store, and waiting will not change that.
  Done,
};

struct StoppingStore {
  MemberId member;
  bool serves = false;
  // The cluster still regards this run of the store as working.
  bool isRunning = false;
  // The store only hands its primaries over, and stays in sync (StoreExit::Close).
  bool isClosing = false;
  bool isCloseRefused = false;
  bool hasWrites = false;
};

// docs/develop/sharded-store.md describes the behavior under "Start and stop".
StopProgress stopProgressOf(const StoppingStore& store, const OwnershipMap& map);

}  // namespace clusterkit
