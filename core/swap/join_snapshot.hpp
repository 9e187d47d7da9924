// Brings a snapshot to a node that joins a shifted log. The consensus plugin would send it only the entries,
// because it does not know of the state before them.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "swap/log_installer.hpp"
#include "swap/snapshot_exchange.hpp"

namespace clusterkit {

// JoinSnapshot runs on the node loop before the consensus starts, and tries until it succeeds or is stopped.
// After a crash, the store holds either the snapshot or no log, in which case the node joins again.
class JoinSnapshot {
 public:
  struct Hooks {
    std::function<void(const std::string&)> delayed;  // The store has failed, and the step is repeated.
    // The store and the stack have the snapshot of this log, so the consensus can restart.
    std::function<void(const LogName&)> done;
  };

  // Begins at once. The store must be empty. The object must live as long as the
  // coordinator is used.
  JoinSnapshot(SwapParts parts, LogName log, std::vector<MemberId> sources, Hooks hooks);
  void stop();

 private:
  void tick();
  void onPiece(MemberId from, const LogSnapshotPiece& piece);

  const SwapParts parts_;
  const LogName log_;
  const std::vector<MemberId> sources_;
  const Hooks hooks_;
  std::size_t round_ = 0;
  SnapshotFetcher fetcher_{parts_};
  std::unique_ptr<LogInstaller> installer_;
  LoopTimer tick_{parts_.loop, [this] { tick(); }};
};

}  // namespace clusterkit
