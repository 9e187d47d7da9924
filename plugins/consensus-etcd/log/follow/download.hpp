// Bridges a gap in the engine's log by the engine's snapshot: chunk by chunk into the store, then into the state.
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

class Download {
 public:
  Download(Context& context, Replica& replica, Chain& chain, Reader& reader)
      : context_(context), replica_(replica), chain_(chain), reader_(reader) {}

  void advance();

  std::uint64_t needs() const;  // the lowest index of a snapshot that would help; 0 = none is needed
  std::optional<Problem> problem() const;

 private:
  struct Transfer {
    Manifest manifest;
    std::uint64_t handle = 0, offset = 0;
    std::deque<std::string> chunks;  // fetched, and not yet written
    bool busy = false;
  };

  void begin(const Manifest& manifest);
  void fetch(Transfer& transfer);
  void write(Transfer& transfer);
  void commit(Transfer& transfer);
  void fail(const std::string& why, bool damaged);

  Context& context_;
  Replica& replica_;
  Chain& chain_;
  Reader& reader_;
  std::optional<Transfer> transfer_;  // stays while a call for it is under way
  std::uint64_t damaged_ = 0;         // the index of a snapshot that could not be used
  MonotonicTime retryAt_, retryDamagedAt_;
  std::optional<MonotonicTime> gapSince_;
};

}  // namespace clusterkit::etcd
