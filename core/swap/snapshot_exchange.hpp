// Brings a snapshot of the new log to a node that has missed the seal. Neither consensus plugin can do that,
// because the two nodes run different ones. Use both classes on the node loop.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "runtime/timer.hpp"
#include "swap/swap_parts.hpp"

namespace clusterkit {

struct SnapshotCopy {
  SnapshotMeta meta;
  std::map<std::uint64_t, std::string> pieces;  // The key is the offset.
  std::uint64_t size() const {
    return pieces.empty() ? 0 : pieces.rbegin()->first + pieces.rbegin()->second.size();
  }
};

// Returns a function that makes a new source of the copy's bytes at each call.
std::function<SnapshotSource()> sourcesOf(std::shared_ptr<const SnapshotCopy> copy);

// SnapshotServer keeps the store's newest snapshot in memory for as long as nodes request it.
class SnapshotServer {
 public:
  explicit SnapshotServer(SwapParts parts) : parts_(parts) {}
  // Responds to a request for the log that the store holds. Requests are dropped while the snapshot is read.
  void serve(MemberId to, const LogSnapshotRequest& request);
  // Drops the copy, because the store's log is being replaced.
  void clear() { copy_.reset(); }

 private:
  void load();

  const SwapParts parts_;
  std::shared_ptr<SnapshotCopy> copy_;  // Its meta is set once it is complete.
  LoopTimer expiry_{parts_.loop, [this] { clear(); }};
};

// SnapshotFetcher requests one piece after the other, and starts again if its source has another snapshot.
class SnapshotFetcher {
 public:
  explicit SnapshotFetcher(SwapParts parts) : parts_(parts) {}
  // Reports that the node `source` holds `log`. The fetcher changes to that node unless its present source
  // responds.
  void offer(MemberId source, std::uint64_t log);
  // Repeats the request if no piece has arrived since the last call. Call it periodically.
  void poll();
  // Returns the snapshot when this piece has completed it, and null otherwise.
  std::shared_ptr<const SnapshotCopy> take(MemberId from, const LogSnapshotPiece& piece);
  void clear() { copy_ = {}; }

 private:
  void request();

  const SwapParts parts_;
  MemberId source_;
  std::uint64_t log_ = 0;
  unsigned idlePolls_ = 0;
  SnapshotCopy copy_;
};

}  // namespace clusterkit
