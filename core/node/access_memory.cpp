#include "node/access_memory.hpp"

#include <utility>

namespace clusterkit {

AccessMemory::AccessMemory(Coordinator& coordinator, StorePort& store, Log& log) : store_(store), log_(log) {
  coordinator.addObserver(*this);
}

void AccessMemory::load(UniqueFunction<void()> done) {
  store_.getMeta(kAccessName,
                 [this, done = std::move(done)](Result<std::optional<std::string>> value) mutable {
                   // A read error denies access.
                   closed_ = !value || value.value() == kAccessClosed;
                   done();
                 });
}

void AccessMemory::onState(const ClusterState& state, Events) {
  if (!state.exists() || state.accessClosed == closed_) return;
  closed_ = state.accessClosed;
  store_.putMeta(kAccessName, std::string(closed_ ? kAccessClosed : kAccessOpen),
                 lifetime_.guard([this](const CallOutcome& outcome) {
                   if (!outcome.ok()) log_.warn("access_not_remembered", {{"reason", outcome.text}});
                 }));
}

}  // namespace clusterkit
