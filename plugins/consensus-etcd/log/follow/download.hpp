// Bridges a gap in the engine's log with the engine's snapshot. It copies the snapshot to the store chunk by
// chunk, and then has the replica restore it.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include "log/follow/chain.hpp"
#include "log/follow/reader.hpp"
#include "log/node/context.hpp"
#include "log/node/replica.hpp"

namespace clusterkit::etcd {

// Runs on the node loop. The constructor's arguments must outlive it.
class Download {
 public:
  Download(Context& context, Replica& replica, Chain& chain, Reader& reader)
      : context_(context), replica_(replica), chain_(chain), reader_(reader) {}

  void advance();

  // Returns the lowest index of a snapshot that would bridge the gap, or 0 if there is no gap.
  std::uint64_t needs() const;
  // Returns a problem if a gap has lasted for a whole lease and no download is running.
  std::optional<Problem> problem() const;

 private:
  struct Transfer {
    Manifest manifest;
    std::uint64_t handle = 0, offset = 0;  // The store's handle (0 = none), and the next byte to write.
    std::deque<std::string> chunks;        // Fetched, and not yet written.
    bool busy = false;                     // A call to the engine or the store is in progress.
  };

  void beginIfSnapshotBridgesGap();
  void begin(const Manifest& manifest);
  void fetch(Transfer& transfer);
  void write(Transfer& transfer);
  void commit(Transfer& transfer);
  void fail(const std::string& why, bool damaged);

  Context& context_;
  Replica& replica_;
  Chain& chain_;
  Reader& reader_;
  std::optional<Transfer> transfer_;  // Must not be reset while it is busy: callbacks refer to it.
  std::uint64_t damaged_ = 0;         // The index of the last snapshot that was found damaged; 0 = none.
  MonotonicTime retryAt_, retryDamagedAt_;
  std::optional<MonotonicTime> gapSince_;
};

}  // namespace clusterkit::etcd
