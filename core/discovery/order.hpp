// The order in which a client gets instances. Most clients take the first one, so the order is what spreads the load.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace clusterkit::discovery {

struct Standing {
  std::uint32_t rank = 0;    // a lower one always comes first
  std::uint64_t weight = 1;  // its share of the first places in its rank; 0: the last places

  friend bool operator==(const Standing&, const Standing&) = default;
};

// The order without chance: by rank, then the heaviest first.
constexpr bool standsBefore(const Standing& a, const Standing& b) {
  return a.rank != b.rank ? a.rank < b.rank : a.weight > b.weight;
}

// So many places of a rank are drawn by weight, and the others evenly: the time grows in proportion to the instances.
inline constexpr std::size_t kWeightedPlaces = 8;

// Positions in `standings`, which must ascend by rank and have the weights 0 at the end of each rank.
std::vector<std::uint32_t> drawOrder(std::span<const Standing> standings, std::uint64_t seed);

}  // namespace clusterkit::discovery
