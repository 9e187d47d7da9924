#include "http/server/waiters.hpp"

#include <utility>

#include "base/prefix_walk.hpp"

namespace clusterkit::http {

void Waiters::add(Slot& slot, Interest interest) {
  if (interest == Interest()) interest.prefixes.emplace_back();
  if (slot.listed_ && slot.interest_ == interest) return;
  const std::lock_guard lock(mutex_);
  if (std::exchange(slot.listed_, true))
    unlink(slot);
  else
    ++size_;
  slot.interest_ = std::move(interest);
  slot.quiet_ = {};
  slot.place_ = due_.insert(due_.end(), &slot);
  anyDue_.store(true, std::memory_order_release);
}

void Waiters::remove(Slot& slot) {
  if (!slot.listed_) return;
  const std::lock_guard lock(mutex_);
  unlink(slot);
  slot.listed_ = false;
  slot.interest_ = {};
  --size_;
  anyDue_.store(!due_.empty(), std::memory_order_release);
}

std::optional<Waiters::Visit> Waiters::next() {
  if (!due()) return std::nullopt;
  const std::lock_guard lock(mutex_);
  Slot& slot = *due_.front();
  due_.pop_front();
  anyDue_.store(!due_.empty(), std::memory_order_release);
  for (const std::string& subject : slot.interest_.subjects)
    slot.entries_.push_back(bySubject_.emplace(subject, &slot));
  for (const std::string& prefix : slot.interest_.prefixes)
    slot.entries_.push_back(byPrefix_.emplace(prefix, &slot));
  return Visit{slot.id_, std::exchange(slot.quiet_, {position_, position_.event})};
}

QuietSpan Waiters::quietSpan(const Slot& slot) const {
  if (!slot.listed_) return {};
  const std::lock_guard lock(mutex_);
  return slot.entries_.empty() ? slot.quiet_ : QuietSpan{slot.quiet_.from, position_.event};
}

bool Waiters::empty() const {
  const std::lock_guard lock(mutex_);
  return size_ == 0;
}

bool Waiters::wake(const Changes& changes) {
  const std::lock_guard lock(mutex_);
  const std::size_t before = due_.size();
  if (changes.concernsAll)
    for (Sleepers* sleepers : {&bySubject_, &byPrefix_})
      while (!sleepers->empty()) makeDue(*sleepers->begin()->second);
  wakeAllOf(byPrefix_, "");
  for (const std::string& subject : changes.subjects) {
    wakeAllOf(bySubject_, subject);
    forEachPrefixOf(subject, byPrefix_, [this](const auto& entry) { wakeAllOf(byPrefix_, entry.first); });
  }
  position_ = changes.position.value_or(position_);
  anyDue_.store(!due_.empty(), std::memory_order_release);
  return due_.size() > before;
}

void Waiters::wakeAllOf(Sleepers& sleepers, std::string_view key) {
  for (auto at = sleepers.find(key); at != sleepers.end(); at = sleepers.find(key)) makeDue(*at->second);
}

void Waiters::makeDue(Slot& slot) {
  unlink(slot);
  slot.quiet_.to = position_.event;
  slot.place_ = due_.insert(due_.end(), &slot);
}

void Waiters::unlink(Slot& slot) {
  if (slot.entries_.empty()) due_.erase(slot.place_);
  for (std::size_t i = 0; i < slot.entries_.size(); ++i)
    (i < slot.interest_.subjects.size() ? bySubject_ : byPrefix_).erase(slot.entries_[i]);
  slot.entries_.clear();
}

}  // namespace clusterkit::http
