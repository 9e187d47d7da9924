// The deadlines of leases, and the leases whose end is under way.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/deadlines.hpp"

namespace clusterkit {

// LeaseTable tracks leases by key. It is pure: the caller passes the time. It is not thread-safe.
//
// A lease is *ending* from the takeExpired() that returns it until erase() or clear(). An ending lease cannot
// be renewed, because the command that ends it may already be in the log.
class LeaseTable {
 public:
  // Sets the deadline of a lease, and adds the lease if it is unknown. An ending lease stays ending.
  void set(const std::string& key, MonotonicTime deadline) { deadlines_.set(key, deadline); }

  // Works like set(), but returns false and changes nothing if the lease is ending.
  bool renew(const std::string& key, MonotonicTime deadline) {
    if (isEnding(key)) return false;
    set(key, deadline);
    return true;
  }

  // Forgets a lease, whether it is ending or not. An unknown key is ignored.
  void erase(const std::string& key) {
    deadlines_.erase(key);
    ending_.erase(key);
  }

  void clear() {
    deadlines_.clear();
    ending_.clear();
  }

  bool isEnding(std::string_view key) const { return ending_.contains(key); }

  // Returns the earliest deadline, or MonotonicTime::max() if there is none.
  MonotonicTime nextExpiry() const { return deadlines_.next(); }

  // Marks the lease with the earliest deadline as ending and returns its key, or returns nothing if no
  // deadline is at or before `now`. The lease is returned again only after it has been given a new deadline.
  std::optional<std::string> takeExpired(MonotonicTime now) {
    std::optional<std::string> key = deadlines_.takeDue(now);
    if (key) ending_.insert(*key);
    return key;
  }

  // Makes an ending lease expire again at `when`, because its end may not have been committed. Does nothing
  // if the lease has been erased since it expired, even if the key has a new lease.
  void retryEnd(const std::string& key, MonotonicTime when) {
    if (isEnding(key)) set(key, when);
  }

 private:
  Deadlines deadlines_;
  std::set<std::string, std::less<>> ending_;
};

}  // namespace clusterkit
