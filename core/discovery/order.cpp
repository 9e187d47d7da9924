#include "discovery/order.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "base/siphash.hpp"

namespace clusterkit::discovery {
namespace {

class Draws {
 public:
  explicit Draws(std::uint64_t seed) : state_(mixBits(seed)) {}

  std::uint64_t next() { return mixBits(++state_); }
  std::size_t placeBelow(std::size_t end) { return ((next() >> 32) * end) >> 32; }  // without a division

 private:
  std::uint64_t state_;
};

// Returns the places that are left.
std::span<std::uint32_t> drawByWeight(std::span<std::uint32_t> places, std::span<const Standing> standings,
                                      std::uint64_t total, Draws& draws) {
  for (std::size_t left = std::min(kWeightedPlaces, places.size()); left > 0; --left) {
    std::size_t at = 0;
    for (std::uint64_t point = draws.next() % total; point >= standings[places[at]].weight; ++at)
      point -= standings[places[at]].weight;
    total -= standings[places[at]].weight;
    std::swap(places.front(), places[at]);
    places = places.subspan(1);
  }
  return places;
}

void drawEvenly(std::span<std::uint32_t> places, Draws& draws) {
  for (std::size_t left = places.size(); left > 1; --left)
    std::swap(places[left - 1], places[draws.placeBelow(left)]);
}

}  // namespace

std::vector<std::uint32_t> drawOrder(std::span<const Standing> standings, std::uint64_t seed) {
  std::vector<std::uint32_t> order(standings.size());
  std::iota(order.begin(), order.end(), 0U);
  Draws draws(seed);
  for (std::size_t begin = 0, end = 0; begin < standings.size(); begin = end) {
    const Standing first = standings[begin];
    std::uint64_t total = 0;
    bool even = true;
    for (; end < standings.size(); ++end) {
      const Standing& one = standings[end];
      if (one.rank != first.rank || (one.weight == 0) != (first.weight == 0)) break;
      total += one.weight;
      even &= one.weight == first.weight;
    }
    const auto places = std::span(order).subspan(begin, end - begin);
    drawEvenly(even ? places : drawByWeight(places, standings, total, draws), draws);
  }
  return order;
}

}  // namespace clusterkit::discovery
