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

  // Begins a row of the printed table. Later calls count for that row.
  void begin(const std::string& step);

  // Returns the minimum that the next read of the key must return: the newest acknowledged write, or the
  // result of an earlier read. Returns 0 if there is neither.
  std::uint64_t known(std::size_t key) const;
  void acknowledged(std::size_t key, std::uint64_t number, Clock::duration took);
  // Records the result of a read. `atLeast` is what known() returned before the read began.
  void returned(std::size_t key, std::uint64_t atLeast, std::optional<std::uint64_t> number);
  // Records a read after all writes. An older value means that an acknowledged write is lost.
  void last(std::size_t key, std::optional<std::uint64_t> number);
  void failed(const std::string& why);

  void print() const;
  bool foundNothing() const;           // Returns true if no write was lost and no read was stale.
  std::uint64_t lostInTheEnd() const;  // Returns how many writes were lost in the last step.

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
