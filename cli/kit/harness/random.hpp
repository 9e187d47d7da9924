// Seeded random numbers.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>

namespace clusterkit::kit {

// Random is the SplitMix64 generator. A seed gives the same numbers with every standard library. The class is
// not thread-safe.
class Random {
 public:
  explicit Random(std::uint64_t seed) : state_(seed) {}

  std::uint64_t next() {
    std::uint64_t z = state_ += 0x9e3779b97f4a7c15;
    z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9;
    z = (z ^ (z >> 27)) * 0x94d049bb133111eb;
    return z ^ (z >> 31);
  }
  // Returns a number from 0 to `end` - 1. `end` must not be 0.
  std::uint64_t below(std::uint64_t end) { return next() % end; }
  // Returns a number from `low` to `high`, both included.
  std::uint64_t between(std::uint64_t low, std::uint64_t high) { return low + below(high - low + 1); }
  // Returns true with a probability of `chance` percent.
  bool percent(std::uint64_t chance) { return below(100) < chance; }

  std::string bytes(std::size_t count) {
    std::string out(count, '\0');
    for (std::size_t at = 0; at < count; at += 8) {
      const std::uint64_t word = next();
      std::memcpy(out.data() + at, &word, std::min<std::size_t>(8, count - at));
    }
    return out;
  }

 private:
  std::uint64_t state_;
};

}  // namespace clusterkit::kit
