// Writes the beginning of a log to the engine: that of a new cluster, or of a restored one, which replaces
// the previous generation. Only a node at which the log begins ever writes the key `owner`. After a change
// from another consensus that is every node, and the first one wins (takeover.hpp).
#pragma once

#include <cstdint>
#include <optional>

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
  // Returns a problem if the engine has a generation of this cluster that is not older than the restored one.
  std::optional<Problem> problem() const;

 private:
  // Returns the prefix's owner if this node was restored, and the owner is another generation of its cluster.
  std::optional<std::uint64_t> otherGeneration() const;
  void found(std::optional<std::uint64_t> owner);
  void pause();

  Context& context_;
  const Replica& replica_;
  Reader& reader_;
  bool over_ = false, busy_ = false;
  std::uint64_t awaitedRead_ = 0;
  unsigned refusals_ = 0;  // The conditions of this many transactions have failed.
  MonotonicTime retryAt_;
};

}  // namespace clusterkit::etcd
