// The store that the kit gives to a consensus: in memory, with syncs that take time, and with power cuts. It fails the
// rule when the consensus submits what store.h refuses. [loop]
#pragma once

#include <clusterkit/store.h>

#include <clusterkit/log_shape.hpp>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>

#include "base/lifetime.hpp"
#include "cli/kit/harness/instance.hpp"
#include "cli/kit/store/model.hpp"

namespace clusterkit::kit {

class NodeStore {
 public:
  // All of them act later, never inside the call.
  struct Listener {
    std::function<void(ck_token, Answer)> complete;
    std::function<void(std::uint64_t seq)> durable;
    std::function<void()> writable;
  };

  NodeStore(Instance& user, Contents contents, std::uint64_t seed, Listener listener);

  static const ck_store_1& table();  // its self is a NodeStore
  ck_store_image image() const;
  const Contents& contents() const { return live_; }
  Contents afterPowerCut();

  // submit answers CK_AGAIN or CK_NO_SPACE until this is called with CK_OK.
  void refuse(ck_status status);
  void stall() { stalled_ = true; }  // no sync ends
  void resume();
  bool install(Snapshot snapshot);  // false: it is stale

 private:
  struct Calls;

  ck_status submit(const ck_store_batch& batch, std::uint64_t seq);
  void read(std::uint64_t low, std::uint64_t high, std::uint64_t maxBytes, ck_token token);
  void commitSnapshot(std::uint64_t handle, ck_token token);
  void openSnapshot(ck_token token);
  void sync();
  void flush(std::size_t batches);

  Instance& user_;
  Random random_;
  const Listener listener_;
  Contents live_, durable_;
  LogShape shape_;
  std::deque<Batch> unsynced_;
  std::uint64_t seq_ = 0, lastHandle_ = 0, incomingHandle_ = 0;
  bool syncing_ = false, stalled_ = false;
  ck_status refusal_ = CK_OK;
  Snapshot incoming_;
  std::map<std::uint64_t, Snapshot> readable_;
  Lifetime lifetime_;  // the instance outlives this store, and turns the loop while it ends
};

}  // namespace clusterkit::kit
