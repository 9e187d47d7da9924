// An encoded response, with the data needed to send its records in a different order each time. The functions
// are pure.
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
  // A Piece is the byte range of a record that may be moved. All pieces are adjacent.
  struct Piece {
    std::size_t at = 0, size = 0;
  };
  // A Pointer is a compressed name at `at`, after the pieces, that refers to `offset` within a piece.
  struct Pointer {
    std::size_t at = 0, piece = 0, offset = 0;
  };

  std::string bytes;
  std::vector<Piece> pieces = {};
  std::vector<discovery::Standing> standings = {};  // There is one for each piece.
  std::vector<Pointer> pointers = {};
  bool alternatives = false;  // If this is true, a packet contains only one of the pieces.
};

// Returns the approximate heap size of the reply, in bytes.
std::size_t memoryOf(const Reply& reply);

// Returns the response packet with the id of the query packet `question`. `seed` determines the order of the
// records.
std::string drawPacket(const Reply& reply, std::string_view question, std::uint64_t seed);

}  // namespace clusterkit::dns
