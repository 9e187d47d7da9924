// Linearizable reads. A barrier waits for a read of the engine that began after it, and then until the head of
// that read is applied. It needs no leader.
#pragma once

#include <cstdint>
#include <deque>
#include <string>

#include "log/follow/reader.hpp"
#include "log/node/context.hpp"
#include "log/node/replica.hpp"

namespace clusterkit::etcd {

class Barriers {
 public:
  Barriers(Context& context, const Replica& replica, Reader& reader)
      : context_(context), replica_(replica), reader_(reader) {}

  void add(ck_token token);
  void advance();
  void refuseAll(const std::string& why);
  bool isEmpty() const { return asking_.empty() && applying_.empty(); }

 private:
  struct Waiting {
    ck_token token;
    MonotonicTime deadline;
    std::uint64_t awaited;  // the number of a read, then an index
  };
  static ck_token pop(std::deque<Waiting>& from);

  Context& context_;
  const Replica& replica_;
  Reader& reader_;
  std::deque<Waiting> asking_, applying_;
};

}  // namespace clusterkit::etcd
