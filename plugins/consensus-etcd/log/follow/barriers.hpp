// Linearizable reads. A barrier waits for a read of the engine that began after it, and then until the log is
// applied up to the head that this read found. It needs no leader.
#pragma once

#include <cstdint>
#include <deque>
#include <string>

#include "log/follow/reader.hpp"
#include "log/node/context.hpp"
#include "log/node/replica.hpp"

namespace clusterkit::etcd {

// Runs on the node loop. The constructor's arguments must outlive it.
class Barriers {
 public:
  Barriers(Context& context, const Replica& replica, Reader& reader)
      : context_(context), replica_(replica), reader_(reader) {}

  // Starts a barrier. The token completes with the awaited index, with CK_TIMEOUT after two leases, or at
  // once with CK_AGAIN if too many barriers are waiting.
  void add(ck_token token);
  void advance();
  // Fails all waiting barriers with CK_UNAVAILABLE.
  void refuseAll(const std::string& why);
  bool isEmpty() const { return asking_.empty() && applying_.empty(); }

 private:
  struct Waiting {
    ck_token token;
    MonotonicTime deadline;
    std::uint64_t awaited;  // The number of a read in asking_, and a log index in applying_.
  };
  static ck_token pop(std::deque<Waiting>& from);

  Context& context_;
  const Replica& replica_;
  Reader& reader_;
  std::deque<Waiting> asking_, applying_;
};

}  // namespace clusterkit::etcd
