// Remembers the service instances that this node has held, also across restarts. A deregistration of such
// an instance comes from this node's own program, and must not be forwarded to a neighbor with the same ID.
#pragma once

#include <cstdint>
#include <deque>
#include <filesystem>
#include <mutex>
#include <unordered_set>

#include "runtime/log.hpp"
#include "runtime/timer.hpp"
#include "services/spec/service.hpp"

namespace clusterkit {

// HeldIds keeps hashes of the last kMaxIds names and IDs. Its file has one per line, and is written within a
// second, without a sync. A failed write is logged, and is repeated with the next one.
class HeldIds {
 public:
  static constexpr std::size_t kMaxIds = 32'768;

  // Reads the file, and blocks for that. `loop` and `log` must outlive the object, and `disk` must have
  // finished before the object is destroyed.
  HeldIds(EventLoop& loop, Workers& disk, Log& log, std::filesystem::path file);

  // Call this on the loop. Any thread may call the other functions.
  void add(const ServiceSpec& instance);
  bool contains(const ServiceSpec& instance) const;
  // Writes the file if anything has changed, and blocks for that.
  void save();

 private:
  void insert(std::uint64_t hash);

  Log& log_;
  const std::filesystem::path file_;
  LoopTimer timer_;
  std::mutex writing_;
  mutable std::mutex mutex_;  // It guards the remaining members, and is never held during I/O.
  std::deque<std::uint64_t> oldestFirst_;
  std::unordered_set<std::uint64_t> hashes_;
  bool changed_ = false;
};

}  // namespace clusterkit
