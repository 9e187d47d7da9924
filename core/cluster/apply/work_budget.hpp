// Counts the work of applying commands, so that a caller with little time can give up and apply them
// elsewhere.
//
// One unit is about one change of a map in the state, or two to three microseconds. The count depends only on
// the commands and the state, and it never affects a result. It is not replicated, so versions may count
// differently. An object belongs to one thread.
#pragma once

#include <cstdint>
#include <limits>
#include <stdexcept>

namespace clusterkit {

class WorkBudget {
 public:
  struct Exceeded : std::runtime_error {
    Exceeded() : std::runtime_error("the work budget is exceeded") {}
  };

  explicit WorkBudget(std::uint64_t limit = std::numeric_limits<std::uint64_t>::max()) : limit_(limit) {}

  // Counts work that is about to be done. Throws Exceeded if it does not fit.
  void spend(std::uint64_t units) {
    spent_ += units;
    if (spent_ > limit_) throw Exceeded();
  }
  // Counts work that is already done, where giving up would save nothing.
  void record(std::uint64_t units) { spent_ += units; }

  std::uint64_t spent() const { return spent_; }
  std::uint64_t limit() const { return limit_; }

 private:
  std::uint64_t limit_;
  std::uint64_t spent_ = 0;
};

}  // namespace clusterkit
