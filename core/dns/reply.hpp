// A response as bytes, and what it takes to send its records in another order each time. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "discovery/order.hpp"

namespace clusterkit::dns {

inline constexpr std::size_t kIdBytes = 2;  // at the beginning of a packet

using Send = std::function<void(std::string_view packet)>;

struct Reply {
  // A record that may change its place. All of them stand side by side.
  struct Piece {
    std::size_t at = 0, size = 0;
  };
  // A compressed name behind the pieces that points into one of them.
  struct Pointer {
    std::size_t at = 0, piece = 0, offset = 0;
  };

  std::string bytes;
  std::vector<Piece> pieces = {};
  std::vector<discovery::Standing> standings = {};  // one for each piece
  std::vector<Pointer> pointers = {};
  bool alternatives = false;  // a packet has only one of the pieces
};

std::size_t memoryOf(const Reply& reply);

// The packet for `question`: with its id, and in the order that `seed` draws.
std::string drawPacket(const Reply& reply, std::string_view question, std::uint64_t seed);

}  // namespace clusterkit::dns
