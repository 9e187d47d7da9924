// Holds a sink at the event on which it has crashed the daemon, until an operator resumes the sink or skips
// the event. A skipped event does not hold the sink again, although its crashes stay on record until the
// durable cursor has passed it. The class is pure, and not thread-safe. Any change invalidates its pointers.
#pragma once

#include <optional>
#include <utility>

#include "events/crashes/crash_history.hpp"

namespace clusterkit {

class CrashHold {
 public:
  using Verdict = CrashHistory::Verdict;

  // Takes the verdict for a new cursor. Returns true if the sink is held now, and was not before.
  bool update(const std::optional<Verdict>& verdict) {
    const bool before = active();
    held_ = verdict && skipped(verdict->seq) == nullptr ? verdict : std::nullopt;
    return active() && !before;
  }
  void release() { held_.reset(); }
  void skip() { skipped_ = std::exchange(held_, std::nullopt); }
  void forgetSkipped() { skipped_.reset(); }

  bool active() const { return held_.has_value(); }
  // Returns null unless the sink is held.
  const Verdict* verdict() const { return held_ ? &*held_ : nullptr; }
  // Returns null unless this event was skipped.
  const Verdict* skipped(EventSeq seq) const {
    return skipped_ && skipped_->seq == seq ? &*skipped_ : nullptr;
  }

 private:
  std::optional<Verdict> held_, skipped_;
};

}  // namespace clusterkit
