#include "controller/store_watch.hpp"

#include <utility>

namespace clusterkit {

StoreWatch::StoreWatch(EventLoop& loop, Coordinator& coordinator) : loop_(loop), coordinator_(coordinator) {
  coordinator.addObserver(*this);
}

void StoreWatch::heartbeat(std::uint64_t run) {
  if (run == run_) missed_ = 0;
}

void StoreWatch::onState(const ClusterState& state, Events) {
  const StoreRecord* store = state.findStore(coordinator_.self());
  const std::uint64_t run = store != nullptr && storeAnswers(state, coordinator_.self()) ? store->run : 0;
  if (run_ != run) missed_ = 0;
  run_ = run;
  if (run != 0 && !std::exchange(looks_, true)) look();
}

void StoreWatch::look() {
  looks_ = run_ != 0;
  if (!looks_) return;
  if (++missed_ > kStoreTimeoutTicks) {
    // If the report has no effect, it is repeated two ticks later.
    missed_ = kStoreTimeoutTicks - 1;
    coordinator_.propose(ReportStoreFailure{coordinator_.self(), run_, StoreState::Silent}, {},
                         loop_.now() + 2 * kStoreTick, [](const WriteResult&) {});
  }
  loop_.timerAfter(kStoreTick, lifetime_.guard([this] { look(); }));
}

}  // namespace clusterkit
