// Takes committed batches from any source (a read, the watch, this node's own append), and hands the replica
// those that continue its log. It fetches the parts of large batches, and checks every hash.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <vector>

#include "log/node/context.hpp"
#include "log/node/replica.hpp"

namespace clusterkit::etcd {

// Runs on the node loop. The constructor's arguments must outlive it.
class Chain {
 public:
  enum class Fit : std::uint8_t {
    Taken,  // The batch is queued, or ends at or before the horizon.
    Hole,   // Entries before the batch are missing.
    Fork,   // The batch continues a different log.
  };

  Chain(Context& context, Replica& replica) : context_(context), replica_(replica) {}

  // Moves queued batches to the replica while it has room. An invalid batch empties the queue, and sets
  // hasGap() or hasForked().
  void advance();

  // Queues the batch if it continues horizon().
  Fit offer(Batch batch);
  // Returns the end of the last queued batch, or the replica's end if none is queued.
  const Position& horizon() const { return ahead_.empty() ? replica_.end() : ahead_.back().after; }
  // Returns whether more batches should be offered. It is false for good after a fork.
  bool hasRoom() const;
  // Drops the queued batches and the remembered positions.
  void clear();

  // Makes positionAt() know the current horizon and each later one, and forget earlier ones.
  void remember() { horizons_.assign(1, horizon()); }
  // Returns the remembered horizon at exactly this index, if there is one.
  std::optional<Position> positionAt(std::uint64_t index) const;
  // Requires the log to pass through `head`. A different entry at that index is a fork.
  void expect(const Position& head) { expected_ = head; }

  // Records that the batch after horizon() is missing or damaged in the engine.
  void noteGap() { gapAt_ = horizon().index; }
  // Returns whether the replica's log ends at such a gap. That lasts until its end moves.
  bool hasGap() const { return gapAt_ == replica_.end().index; }
  // Returns whether an entry of a batch has contradicted the replica's end or the expected head.
  bool hasForked() const { return forked_; }

  // Called, if set, after the replica has received the batch that ends at `after`.
  std::function<void(const Position& after)> onTaken;

 private:
  void fetchParts();
  bool take(Batch& batch);

  Context& context_;
  Replica& replica_;
  std::deque<Batch> ahead_;
  std::vector<Position> horizons_;
  Position expected_;
  std::optional<std::uint64_t> gapAt_;
  bool fetching_ = false, forked_ = false;
  MonotonicTime fetchAt_;
};

}  // namespace clusterkit::etcd
