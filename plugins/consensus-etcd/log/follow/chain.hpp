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

class Chain {
 public:
  enum class Fit : std::uint8_t {
    Taken,  // or known already
    Hole,   // entries before it are missing
    Fork,   // it continues another log
  };

  Chain(Context& context, Replica& replica) : context_(context), replica_(replica) {}

  void advance();

  Fit offer(Batch batch);
  // The end of all that was offered; the replica may not have all of it yet.
  const Position& horizon() const { return ahead_.empty() ? replica_.end() : ahead_.back().after; }
  bool hasRoom() const;
  void clear();

  // From now on positionAt() knows the present horizon and each later one.
  void remember() { horizons_.assign(1, horizon()); }
  std::optional<Position> positionAt(std::uint64_t index) const;
  // The log must pass through this position.
  void expect(const Position& head) { expected_ = head; }

  // The engine lacks what follows the replica's end, or has it damaged. That lasts until the end moves.
  void noteGap() { gapAt_ = horizon().index; }
  bool hasGap() const { return gapAt_ == replica_.end().index; }
  bool hasForked() const { return forked_; }  // the entries of a batch have contradicted what was known

  std::function<void(const Position& after)> onTaken;  // the replica has got a batch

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
