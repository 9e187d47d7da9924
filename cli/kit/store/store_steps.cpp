#include "cli/kit/store/store_steps.hpp"

#include <utility>

namespace clusterkit::kit {

void fillWith(StoreClient& store, const Contents& contents) {
  if (difference(contents, {}).empty()) return;
  const bool logReachesSnapshot = contents.find(contents.snapshot.index) != nullptr;
  if (contents.snapshot.index != 0 && !logReachesSnapshot) store.snapshot(contents.snapshot);
  store.store({.hard = contents.hard,
               .entries = {contents.entries.begin(), contents.entries.end()},
               .values = {contents.values.begin(), contents.values.end()}});
  if (logReachesSnapshot) store.snapshot(contents.snapshot);
}

StoreSteps::StoreSteps(Trial& trial, std::uint64_t last) : trial_(trial) {
  if (last != 0)
    expected_.apply({.hard = ck_hard_state{9, 0, 0}, .entries = entriesOf(trial.random(), 1, last, 1, 100)});
}

void StoreSteps::run(const Step& step) {
  runCase([&] {
    if (std::exchange(discarded_, false)) store_.reset();
    if (!store_) {
      store_ = std::make_unique<StoreClient>(trial_);
      store_->open();
      fillWith(*store_, expected_);
    }
    step(*store_);
  });
}

// Reads must see the batch both before and after it is durable.
void StoreSteps::check(const std::string& what, const Batch& batch) {
  run([&](StoreClient& store) {
    const Circumstance after("after " + what);
    store.take(batch);
    store.expectModel();
    store.awaitDurable();
    store.expectModel();
  });
  expected_.apply(batch);
}

void StoreSteps::check(const std::string& what, const Snapshot& newer) {
  run([&](StoreClient& store) {
    const Circumstance after("after " + what);
    store.snapshot(newer);
    store.expectModel();
  });
  expected_.install(newer);
}

void StoreSteps::take(const Batch& batch, const Step& step) {
  run([&](StoreClient& store) {
    store.take(batch);
    step(store);
  });
  expected_.apply(batch);
}

}  // namespace clusterkit::kit
