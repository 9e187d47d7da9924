// A set of named deadlines, ordered by time.
#pragma once

#include <clusterkit/types.hpp>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace clusterkit {

// Deadlines keeps one time for each name, and finds the earliest. It reads no clock and is not thread-safe.
class Deadlines {
 public:
  Deadlines() = default;
  Deadlines(const Deadlines& other) {
    for (const auto& [name, when] : other.byName_) set(name, when);
  }
  Deadlines(Deadlines&&) noexcept = default;
  Deadlines& operator=(Deadlines other) noexcept {
    byName_.swap(other.byName_);
    byTime_.swap(other.byTime_);
    return *this;
  }

  // Sets the name's deadline, in place of an earlier setting.
  void set(const std::string& name, MonotonicTime when) {
    erase(name);
    byTime_.emplace(when, byName_.emplace(name, when).first->first);
  }
  void erase(std::string_view name) {
    const auto known = byName_.find(name);
    if (known == byName_.end()) return;
    byTime_.erase({known->second, known->first});
    byName_.erase(known);
  }
  void clear() {
    byName_.clear();
    byTime_.clear();
  }

  std::optional<MonotonicTime> find(std::string_view name) const {
    const auto known = byName_.find(name);
    return known != byName_.end() ? std::optional(known->second) : std::nullopt;
  }
  // Returns the earliest deadline, or MonotonicTime::max() if there is none.
  MonotonicTime next() const { return byTime_.empty() ? MonotonicTime::max() : byTime_.begin()->first; }
  // Removes the earliest deadline and returns its name, if it is at or before `now`.
  std::optional<std::string> takeDue(MonotonicTime now) {
    if (next() > now || byTime_.empty()) return std::nullopt;
    std::string name(byTime_.begin()->second);
    erase(name);
    return name;
  }

 private:
  std::map<std::string, MonotonicTime, std::less<>> byName_;
  std::set<std::pair<MonotonicTime, std::string_view>> byTime_;  // The names are keys of byName_.
};

}  // namespace clusterkit
