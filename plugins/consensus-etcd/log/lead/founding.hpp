// Brings a log into the engine that begins at this node: that of a new cluster, or of a restored one, which
// replaces the generation before it. No other node ever writes `owner`.
#pragma once

#include <cstdint>
#include <optional>

#include "log/follow/reader.hpp"
#include "log/node/context.hpp"
#include "log/node/replica.hpp"

namespace clusterkit::etcd {

class Founding {
 public:
  Founding(Context& context, const Replica& replica, Reader& reader)
      : context_(context), replica_(replica), reader_(reader) {}

  void advance();

  // The reader's standing is no problem then: this node is about to change it.
  bool isUnderWay() const;
  std::optional<Problem> problem() const;

 private:
  std::optional<std::uint64_t> otherGeneration()
      const;  // the owner, if this folder is a restored one of its cluster
  void found(std::optional<std::uint64_t> owner);
  void pause();

  Context& context_;
  const Replica& replica_;
  Reader& reader_;
  bool over_ = false, busy_ = false;
  std::uint64_t awaitedRead_ = 0;
  MonotonicTime retryAt_;
};

}  // namespace clusterkit::etcd
