#include "events/cursor_saves.hpp"

#include <utility>

namespace clusterkit {

CursorSaves::Waiters CursorSaves::reset(const SinkCursor& cursor) {
  generation_ = cursor.generation;
  submitted_ = cursor.delivered;
  unsaved_ = 0;
  dirty_ = false;
  savingGeneration_ = 0;
  controlledBy_.clear();
  ++epoch_;
  return std::exchange(waiters_, {});
}

void CursorSaves::addControl(const std::string& by, RunningSink::Answered waiter) {
  if (!controlledBy_.empty() && !by.empty() && controlledBy_ != by) controlledBy_ += ", " + by;
  if (controlledBy_.empty()) controlledBy_ = by;
  waiters_.push_back(std::move(waiter));
}

CursorSaves::Request CursorSaves::begin(SinkCursor cursor) {
  saving_ = true;
  dirty_ = false;
  const bool control = !waiters_.empty();
  if (control) savingGeneration_ = ++cursor.generation;
  submitted_ = cursor.delivered;
  return {{std::move(cursor), control ? CursorChange::Control : CursorChange::Progress, unsaved_, epoch_},
          std::exchange(controlledBy_, {}),
          std::exchange(waiters_, {})};
}

bool CursorSaves::finish(const Save& save, bool succeeded) {
  saving_ = false;
  savingGeneration_ = 0;
  if (save.epoch != epoch_) return false;
  if (succeeded) {
    generation_ = save.cursor.generation;
    unsaved_ -= std::min(unsaved_, save.covered);
  }
  return true;
}

}  // namespace clusterkit
