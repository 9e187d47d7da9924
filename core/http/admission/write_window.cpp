#include "http/admission/write_window.hpp"

#include <utility>
#include <vector>

namespace clusterkit::http {

WriteWindow::Entry WriteWindow::enter(std::size_t bytes, std::function<void()> onAdmitted) {
  auto slot = std::make_shared<Slot>(shared_from_this(), bytes);
  const std::lock_guard lock(mutex_);
  const bool admitted = used_ < capacity_;
  if (admitted) {
    used_ += bytes;
  } else {
    slot->position_ = queue_.insert(queue_.end(), slot.get());
    slot->onAdmitted_ = std::move(onAdmitted);
  }
  slot->state_ = admitted ? Slot::State::Admitted : Slot::State::Queued;
  return {std::move(slot), admitted};
}

void WriteWindow::Slot::release() {
  WriteWindow& window = *window_;
  std::vector<std::function<void()>> callbacks;
  {
    const std::lock_guard lock(window.mutex_);
    if (state_ == State::Queued) window.queue_.erase(position_);
    if (state_ == State::Admitted) window.used_ -= bytes_;
    state_ = State::Released;
    for (; !window.queue_.empty() && window.used_ < window.capacity_; window.queue_.pop_front()) {
      Slot& next = *window.queue_.front();
      callbacks.push_back(std::move(next.onAdmitted_));
      next.state_ = State::Admitted;
      window.used_ += next.bytes_;
    }
  }
  for (const auto& callback : callbacks) callback();
}

}  // namespace clusterkit::http
