// Records the acknowledged writes, and checks what reads return. Every value is a number that increases with
// each write of its key, so a comparison is enough. The class is thread-safe.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

class Judge {
 public:
  using Clock = std::chrono::steady_clock;

  explicit Judge(std::size_t keys) : known_(keys) {}

  // What follows belongs to this row of the table.
  void begin(const std::string& step);

  // Returns the minimum that the next read of the key must return: the newest acknowledged write, or the
  // result of an earlier read. Returns 0 if there is neither.
  std::uint64_t known(std::size_t key) const;
  void acknowledged(std::size_t key, std::uint64_t number, Clock::duration took);
  // `atLeast` is what known() said before the read began.
  void returned(std::size_t key, std::uint64_t atLeast, std::optional<std::uint64_t> number);
  // After all writes: an older value means that an acknowledged write is gone.
  void last(std::size_t key, std::optional<std::uint64_t> number);
  void failed(const std::string& why);

  void print() const;
  bool foundNothing() const;           // neither lost nor stale
  std::uint64_t lostInTheEnd() const;  // in the last step

 private:
  struct Step {
    std::string name;
    Clock::time_point since;
    std::uint64_t writes = 0, reads = 0, lost = 0, stale = 0;
    std::map<std::int64_t, int> failed = {};  // by the second of the step
    Clock::duration slowest{};
  };

  void report(const std::string& what);

  mutable std::mutex mutex_;
  std::vector<std::uint64_t> known_;                  // guarded by mutex_
  std::vector<Step> steps_{{"start", Clock::now()}};  // guarded by mutex_
  int reports_ = 0;                                   // guarded by mutex_
};
