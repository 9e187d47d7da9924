// The writes in progress at a primary.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/lifetime.hpp"
#include "clients/cpp/sharding/in_sync_watch.hpp"
#include "clients/cpp/sharding/stale_map_watch.hpp"
#include "clients/cpp/sharding/store_marks.hpp"
#include "clients/cpp/sharding/store_view.hpp"
#include "clients/cpp/sharding/write_plan.hpp"

namespace clusterkit {

// PrimaryWriter sends each write to all owners of its key, and stores it last itself. Writes of one key run
// in order. A new epoch restarts a write, or hands it over to the new primary. WritePlan chooses the values.
//
// A write's `done` is called once, possibly inside the call that submits it, and never after this object is
// destroyed. It may submit further writes. Use the object on the store's loop.
class PrimaryWriter {
 public:
  struct Dependencies {
    EventLoop& loop;
    StorePorts& ports;
    const StoreView& view;
    StoreData& data;
    StoreMarks& marks;
    InSyncWatch& inSync;
    StaleMapWatch& staleMap;
  };

  // All dependencies must outlive this object.
  explicit PrimaryWriter(const Dependencies& dependencies);

  // Call this when the store begins to serve. No write may be in progress.
  void reset();
  // Call this when the store has entered an epoch of the partition.
  void onEpoch(PartitionId partition);
  // Ends all writes as their deadlines would. Call it when the store has stopped serving.
  void expireAll();

  // Runs a write of the application. It is refused unless this store is the key's primary.
  void submit(std::string key, WritePlan plan, MonotonicTime deadline, StoreResult::Callback done);
  // Runs a write for a caller that has checked that this store is the partition's primary.
  void enqueue(PartitionId partition, std::string key, WritePlan plan, MonotonicTime deadline,
               StoreResult::Callback done);

  bool hasWrites() const { return !writes_.empty(); }
  // Call this once per tick. Returns, for each owner that delays a write, the longest wait.
  InSyncWatch::Ticks countWaits();

 private:
  using WriteId = std::uint64_t;
  struct Write {
    PartitionId partition;
    std::string key;
    WritePlan plan;
    StoreResult::Callback done;
    // The current attempt or handover belongs to this epoch. 0 means that the write is still queued.
    Epoch epoch = {};
    // These owners have not stored the write yet.
    std::set<MemberId> missing = {};
    // The write has waited this many ticks for each missing owner.
    InSyncWatch::Ticks waited = {};
  };
  struct PartitionWrites {
    std::uint64_t lastNumber = 0;
    // Each key has a queue of writes, of which the first is in progress.
    std::map<std::string, std::deque<WriteId>> queues;
  };

  void beginAttempt(WriteId id);
  void sendTo(WriteId id, MemberId owner);
  void onOwnerReply(WriteId id, Epoch epoch, MemberId owner, const std::optional<StoreReply>& reply);
  void storeLocally(WriteId id);
  void handOver(WriteId id);
  void askToFinish(WriteId id);
  void askToSettle(WriteId id);
  void retryHandover(WriteId id, Epoch epoch);
  bool isInEpoch(WriteId id, Epoch epoch) const;
  StoreRequest requestFor(const Write& write, StoreRequest::Kind kind, VersionedValue value) const;
  void finish(WriteId id, StoreResult result);
  void expire(WriteId id);

  EventLoop& loop_;
  StorePorts& ports_;
  const StoreView& view_;
  StoreData& data_;
  StoreMarks& marks_;
  InSyncWatch& inSync_;
  StaleMapWatch& staleMap_;
  std::vector<PartitionWrites> partitions_;  // The index is the partition's number.
  std::map<WriteId, Write> writes_;
  WriteId lastWrite_ = 0;
  Lifetime lifetime_;
};

}  // namespace clusterkit
