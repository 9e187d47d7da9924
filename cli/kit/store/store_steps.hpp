// Runs the steps of a rule on a store, where each step builds on the one before.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "cli/kit/store/store_client.hpp"

namespace clusterkit::kit {

// Gives a new, open store these contents.
void fillWith(StoreClient& store, const Contents& contents);

// StoreSteps makes each step a case. If a step ends the rule's process, the next one gets a new store with
// the contents that the earlier steps should have left. Use it on the loop's thread. The Trial must outlive
// it.
class StoreSteps {
 public:
  using Step = std::function<void(StoreClient&)>;

  // The store begins with the entries 1 to `last`, all of term 1 and of 100 bytes.
  StoreSteps(Trial& trial, std::uint64_t last);

  // Runs a step on whose effects no later one depends.
  void run(const Step& step);
  // These store the batch or the snapshot, and compare the store with its model. `what` names the step.
  void check(const std::string& what, const Batch& batch);
  void check(const std::string& what, const Snapshot& newer);
  // Submits a batch that the store must take, and then runs `step`.
  void take(const Batch& batch, const Step& step);
  // Gives the next step a new store, because the contents of this one have become undefined.
  void discard() { discarded_ = true; }

 private:
  Trial& trial_;
  Contents expected_;
  std::unique_ptr<StoreClient> store_;
  bool discarded_ = false;
};

}  // namespace clusterkit::kit
