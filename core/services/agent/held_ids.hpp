// Remembers the service instances that this node has held, also across restarts. A request for such an
// instance may come from this node's own program, and must not reach a neighbor's instance with the same ID.
#pragma once

#include <cstdint>
#include <deque>
#include <filesystem>
#include <mutex>
#include <unordered_map>

#include "runtime/log.hpp"
#include "runtime/timer.hpp"
#include "services/spec/service.hpp"

namespace clusterkit {

// HeldIds keeps hashes of the last kMaxIds names and IDs, each with a hash of its latest address and port.
// Its file has one such pair per line, and is written within a second, without a sync. A failed write is
// logged, and is repeated with the next one. Versions up to 0.7 write no address, and read it as another ID.
class HeldIds {
 public:
  static constexpr std::size_t kMaxIds = 32'768;

  // Reads the file, and blocks for that. `loop` and `log` must outlive the object, and `disk` must have
  // finished before the object is destroyed.
  HeldIds(EventLoop& loop, Workers& disk, Log& log, std::filesystem::path file);

  // Call this on the loop. Any thread may call the other functions.
  void add(const ServiceSpec& instance);
  bool contains(const ServiceSpec& instance) const;
  // An ID that was held with an unknown address matches every address.
  bool containsAtSameAddress(const ServiceSpec& instance) const;
  // Writes the file if anything has changed, and blocks for that.
  void save();

 private:
  void insert(std::uint64_t id, std::uint64_t address);

  Log& log_;
  const std::filesystem::path file_;
  LoopTimer timer_;
  std::mutex writing_;
  mutable std::mutex mutex_;  // It guards the remaining members, and is never held during I/O.
  std::deque<std::uint64_t> oldestFirst_;
  std::unordered_map<std::uint64_t, std::uint64_t> addresses_;  // The key is the ID. 0 is an unknown address.
  bool changed_ = false;
};

}  // namespace clusterkit
