// The store that the kit gives to a consensus.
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

// NodeStore keeps its data in memory, and simulates slow syncs and power cuts. It fails the rule if the
// consensus submits a batch that store.h forbids. Use it on the loop's thread. The Instance must outlive it.
class NodeStore {
 public:
  // The store calls these inside the consensus's own call, so they must post their work to the loop.
  struct Listener {
    std::function<void(ck_token, Answer)> complete;
    std::function<void(std::uint64_t seq)> durable;
    std::function<void()> writable;
  };

  NodeStore(Instance& user, Contents contents, std::uint64_t seed, Listener listener);

  static const ck_store_1& table();  // The `self` for its functions is a NodeStore.
  ck_store_image image() const;
  // Returns the contents, including the batches that are not synced yet.
  const Contents& contents() const { return live_; }
  // Returns the synced contents, sometimes with some of the unsynced batches, in order.
  Contents afterPowerCut();

  // Makes `submit` return `status`, CK_AGAIN or CK_NO_SPACE, until this is called with CK_OK.
  void refuse(ck_status status);
  void stall() { stalled_ = true; }  // No sync completes until resume().
  void resume();
  // Stores a snapshot durably. Returns false if it is not newer than the present one.
  bool install(Snapshot snapshot);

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
  Lifetime lifetime_;  // The instance outlives this store, and runs the loop in its destructor.
};

}  // namespace clusterkit::kit
