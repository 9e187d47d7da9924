// Copies and merges the partitions for which a store is catching up.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <vector>

#include "base/lifetime.hpp"
#include "clients/cpp/sharding/store_marks.hpp"
#include "clients/cpp/sharding/store_view.hpp"

namespace clusterkit {

// PartitionCopier carries out the cluster's orders to copy, as protocol.md describes under "Requests between
// stores". For each source it sends BeginCopy, lets the application copy, and sends EndCopy. Then it reports
// the copy to the cluster. After any failure it retries until the order ends. Use it on the store's loop.
class PartitionCopier {
 public:
  struct Dependencies {
    EventLoop& loop;
    StorePorts& ports;
    const StoreView& view;
    StoreMarks& marks;
  };

  // All dependencies must outlive this object. `queueWork` says that a partition has a copy to begin, or a
  // mark to renew. Its receiver must call beginQueuedCopy() in a later turn of the loop.
  PartitionCopier(const Dependencies& dependencies, std::function<void(PartitionId)> queueWork);

  // Forgets all orders. Call it when the store begins to serve.
  void reset();
  // Call this when the store has entered an epoch of the partition.
  void onEpoch(PartitionId partition);
  // Returns false if no copy of the partition waits to begin. It waits for the application's disk.
  bool beginQueuedCopy(PartitionId partition);

 private:
  struct Copy {
    ClusterId cluster;
    PartitionId partition;
    LogIndex order;
    std::size_t attempt = 0;
    // These sources remain to be copied, beginning with the last.
    Owners sources = {};
  };
  struct Progress {
    LogIndex order;  // This is the current order to copy, or 0.
    // The copy waits for beginQueuedCopy().
    std::optional<Copy> queued;
    // The copy waits for the response to a BeginCopy or an EndCopy.
    std::optional<Copy> awaitingSource;
  };

  bool isStillOrdered(const Copy& copy) const;
  void queue(Copy copy);
  void retryLater(Copy copy);
  Owners chooseSources(const Copy& copy) const;
  void askSource(const Copy& copy, StoreRequest::Kind kind, std::function<void(std::uint64_t)> onAgreed);
  bool agreesToCopy(PartitionId partition, const std::optional<StoreReply>& reply) const;
  void abandonLostSource(PartitionId partition);
  void copyFromNextSource(const Copy& copy);
  void verifySource(const Copy& copy, std::uint64_t runAtBegin);
  void report(const Copy& copy);
  void reportBatch();
  void reportSingly(const Copy& copy);

  EventLoop& loop_;
  StorePorts& ports_;
  const StoreView& view_;
  StoreMarks& marks_;
  const std::function<void(PartitionId)> queueWork_;
  std::vector<Progress> partitions_;  // The index is the partition's number.
  // These copies are complete, and wait for the batch in progress.
  std::deque<Copy> unreported_;
  bool isReportingBatch_ = false;
  Lifetime lifetime_;
};

}  // namespace clusterkit
