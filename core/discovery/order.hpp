// The order in which a client gets instances. Most clients take the first one, so the order spreads the load.
// The functions are pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace clusterkit::discovery {

// Standing determines an instance's position in the order.
struct Standing {
  std::uint32_t rank = 0;  // A lower rank always comes first.
  // The chance of an early position within the rank is proportional to the weight. Weight 0 comes last.
  std::uint64_t weight = 1;

  friend bool operator==(const Standing&, const Standing&) = default;
};

// Compares for the deterministic order: by rank, then by descending weight.
constexpr bool standsBefore(const Standing& a, const Standing& b) {
  return a.rank != b.rank ? a.rank < b.rank : a.weight > b.weight;
}

// This many positions of each rank are drawn by weight, and the rest uniformly. That keeps the time linear in
// the number of instances.
inline constexpr std::size_t kWeightedPlaces = 8;

// Returns a random permutation of the indexes of `standings`, determined by `seed`. `standings` must be
// sorted by rank, with the zero weights at the end of each rank.
std::vector<std::uint32_t> drawOrder(std::span<const Standing> standings, std::uint64_t seed);

}  // namespace clusterkit::discovery
