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
                   if (!value) mode_ = AccessMode::Closed;
                   for (const auto mode : {AccessMode::Open, AccessMode::Protected, AccessMode::Closed})
                     if (value && value.value() == toString(mode)) mode_ = mode;
                   done();
                 });
}

void AccessMemory::onState(const ClusterState& state, Events) {
  if (!state.exists() || accessModeOf(state) == mode_) return;
  mode_ = accessModeOf(state);
  store_.putMeta(kAccessName, std::string(toString(*mode_)),
                 lifetime_.guard([this](const CallOutcome& outcome) {
                   if (!outcome.ok()) log_.warn("access_not_remembered", {{"reason", outcome.text}});
                 }));
}

}  // namespace clusterkit
