#include "runtime/turn.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

constexpr int kMostHeldBack = 32;

constinit thread_local Turn* present = nullptr;

}  // namespace

Turn::Turn() { present = this; }

Turn::~Turn() {
  present = nullptr;
  wakeAll();
}

void Turn::wakeAll() {
  heldBack_ = 0;
  for (auto& [whom, wake] : std::exchange(sleepers_, {})) wake();
}

void wakeAfterTurn(const void* whom, Task wake) {
  if (present == nullptr) return wake();
  auto& sleepers = present->sleepers_;
  const bool known = std::any_of(sleepers.begin(), sleepers.end(),
                                 [whom](const auto& sleeper) { return sleeper.first == whom; });
  if (!known) sleepers.emplace_back(whom, std::move(wake));
  if (++present->heldBack_ >= kMostHeldBack) present->wakeAll();
}

}  // namespace clusterkit
