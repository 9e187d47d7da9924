// The polls and streams of one HTTP loop, grouped by subject. A waiter is either asleep or due. Changes make
// those due that they concern, and cost nothing for the others. The loop visits the due ones in order, a few
// at a time, so that a change for thousands holds up nobody else.
//
// No wake-up is lost, because a waiter falls asleep in next(), before it looks: whatever that look misses is
// announced later. For the same reason a new waiter is due, although it has just looked.
//
// One thread owns the waiters and makes all calls, except for those tagged [any]. The class does no I/O.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <mutex>
#include <optional>
#include <string_view>
#include <vector>

#include "http/server/interest.hpp"

namespace clusterkit::http {

class Waiters {
 public:
  class Slot;

 private:
  using Sleepers = std::multimap<std::string_view, Slot*>;  // The keys point into the slots' interests.

 public:
  // A Slot is the record of one waiter. It must be removed before it is destroyed.
  class Slot {
   public:
    explicit Slot(std::uint64_t id) : id_(id) {}
    Slot(const Slot&) = delete;
    Slot& operator=(const Slot&) = delete;

   private:
    friend class Waiters;
    const std::uint64_t id_;
    // Only the owning thread changes these two, and so reads them without the mutex.
    bool listed_ = false;
    Interest interest_;
    // While the waiter is asleep, this has an entry for each subject and then for each prefix.
    std::vector<Sleepers::iterator> entries_;
    std::list<Slot*>::iterator place_;  // It is valid while the waiter is due.
    QuietSpan quiet_;                   // Its end is set when the waiter wakes.
  };

  // Lists the waiter as due, unless it is listed with this interest already.
  void add(Slot& slot, Interest interest);
  // Does nothing if the waiter is not listed.
  void remove(Slot& slot);
  struct Visit {
    std::uint64_t id = 0;
    QuietSpan quiet;  // The waiter has slept through this.
  };
  // Puts the first due waiter to sleep. The caller must then let it look.
  std::optional<Visit> next();
  bool due() const { return anyDue_.load(std::memory_order_acquire); }
  // Returns what the waiter has slept through so far, for a look that no change has caused.
  QuietSpan quietSpan(const Slot& slot) const;
  std::size_t size() const { return size_; }

  // [any]
  bool empty() const;
  // [any] Returns true if a waiter has become due.
  bool wake(const Changes& changes);

 private:
  void makeDue(Slot& slot);
  void unlink(Slot& slot);
  void wakeAllOf(Sleepers& sleepers, std::string_view key);

  mutable std::mutex mutex_;  // It guards the other members and the listed slots.
  Sleepers bySubject_, byPrefix_;
  std::list<Slot*> due_;
  std::atomic<bool> anyDue_{false};
  std::size_t size_ = 0;  // Only the owning thread changes it.
  FeedPosition position_;
};

}  // namespace clusterkit::http
