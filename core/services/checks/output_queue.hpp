// Holds the outputs that checks have changed without changing their status, and decides which of them are
// replicated next. It is pure: the caller provides the time.
#pragma once

#include <chrono>
#include <clusterkit/types.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "services/checks/check_result.hpp"

namespace clusterkit {

struct CheckChange {
  std::string check;
  CheckResult result;
};

// The output of a check that is not passing is due at once. Those of all passing checks become due together,
// once per period, and wait for the others. Among these two kinds, the check that has not been in a batch for
// the longest time comes first. A new reason therefore overtakes outputs that change at every run.
class OutputQueue {
 public:
  static constexpr Duration kPassingPeriod = std::chrono::minutes(5);
  static constexpr std::size_t kMaxBatchChecks = 200, kMaxBatchBytes = 128 * 1024;
  // No quota covers the queue. Beyond this size, it forgets the outputs whose turn is last. Such a check
  // keeps its turn for its next result.
  static constexpr std::size_t kMaxBytes = 8 * 1024 * 1024;

  // Adds the result of a check, or replaces its earlier one. The first call starts the first period.
  void set(const std::string& check, CheckResult result, MonotonicTime now);
  bool contains(const std::string& check) const;
  void remove(const std::string& check);

  // Returns when the first output is due, or nothing if the queue is empty.
  std::optional<MonotonicTime> dueAt() const;
  // Returns the next batch of due outputs, and drops those for which `isNeeded` returns false. The returned
  // ones stay for another turn, so a batch that was not replicated needs no further call.
  using IsNeeded = std::function<bool(const std::string& check, const CheckResult& result)>;
  std::vector<CheckChange> nextBatch(MonotonicTime now, const IsNeeded& isNeeded);
  std::size_t bytes() const { return bytes_; }

 private:
  struct Turn {
    MonotonicTime dueAt;
    std::uint64_t lastBatch = 0;  // The check was last in the batch with this number, or in none if it is 0.
    std::string_view check;       // This is a key of turns_.

    friend auto operator<=>(const Turn&, const Turn&) = default;
  };
  using Results = std::map<Turn, CheckResult>;

  MonotonicTime dueAtFor(CheckStatus status, MonotonicTime now);
  CheckResult extract(Results::const_iterator entry);

  std::map<std::string, Turn> turns_;  // A turn outlasts its result, until the check is removed.
  Results results_;
  std::size_t bytes_ = 0;
  std::uint64_t lastBatch_ = 0;
  std::optional<MonotonicTime> firstPeriodAt_;
};

}  // namespace clusterkit
