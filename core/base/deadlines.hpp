// Names with a point in time each, the earliest at hand.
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

class Deadlines {
 public:
  void set(const std::string& name, MonotonicTime when) {
    erase(name);
    byName_.emplace(name, when);
    byTime_.emplace(when, name);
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
  // The end of time when there is none.
  MonotonicTime next() const { return byTime_.empty() ? MonotonicTime::max() : byTime_.begin()->first; }
  // Removes the earliest one whose time has come.
  std::optional<std::string> takeDue(MonotonicTime now) {
    if (next() > now || byTime_.empty()) return std::nullopt;
    std::string name = byTime_.begin()->second;
    erase(name);
    return name;
  }

 private:
  std::map<std::string, MonotonicTime, std::less<>> byName_;
  std::set<std::pair<MonotonicTime, std::string>> byTime_;
};

}  // namespace clusterkit
