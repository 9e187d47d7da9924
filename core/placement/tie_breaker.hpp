// Chooses among equally good options. Always taking the first would put the same nodes together in most
// partitions. The sequence is fixed (a linear congruential generator), so every machine makes the same plan.
#pragma once

#include <cstddef>
#include <cstdint>

namespace clusterkit {

class TieBreaker {
 public:
  // Returns a number below `count`, which must fit in 32 bits. Returns 0 if `count` is 0.
  std::size_t choose(std::size_t count) {
    state_ = state_ * 6364136223846793005U + 1442695040888963407U;
    return ((state_ >> 32) * count) >> 32;
  }

 private:
  std::uint64_t state_ = 0;
};

}  // namespace clusterkit
