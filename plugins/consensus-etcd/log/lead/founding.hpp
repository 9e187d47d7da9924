// Writes the beginning of a log to the engine: that of a new cluster, or of a restored one, which replaces
// the previous generation. Only a node at which the log begins ever writes the key `owner`. After a change
// from another consensus that is every node, and the first one wins (takeover.hpp). No ticket outlives
// the beginning of a log, so a node that was sealed earlier cannot replace that log.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "log/follow/reader.hpp"
#include "log/node/context.hpp"
#include "log/node/replica.hpp"

namespace clusterkit::etcd {

// Runs on the node loop. The constructor's arguments must outlive it.
class Founding {
 public:
  Founding(Context& context, const Replica& replica, Reader& reader)
      : context_(context), replica_(replica), reader_(reader) {}

  // Claims the prefix once the local log is durable, and retries until a read has the standing Good.
  void advance();

  // Returns whether this node is about to claim the prefix. If so, problem() replaces Reader::problem().
  bool isUnderWay() const;
  // Returns a problem if the prefix has an owner or a reservation that this node must not replace, or if the
  // reservation of this node's log is gone.
  std::optional<Problem> problem() const;

 private:
  // Returns the prefix's owner if that is another log of this cluster, and this node was restored or has a
  // ticket. No other node may replace an owner.
  std::optional<std::uint64_t> otherGeneration() const;
  std::optional<Problem> whySuperseded() const;
  bool isReserved() const;
  void beginLog(std::optional<std::uint64_t> replaced);
  void readReservation();
  void pause();

  Context& context_;
  const Replica& replica_;
  Reader& reader_;
  bool over_ = false;  // A read has found this node's log in the engine.
  bool busy_ = false;
  std::uint64_t awaitedRead_ = 0;
  unsigned refusals_ = 0;  // The conditions of this many transactions with this node's ticket have failed.
  // A node without a ticket reads the key `ticket` into this after its conditions have failed.
  std::optional<std::string> reservation_;
  MonotonicTime retryAt_;
};

}  // namespace clusterkit::etcd
