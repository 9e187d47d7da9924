// An answer to its bytes, in one pass. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "dns/record.hpp"

namespace clusterkit::dns {

inline constexpr std::size_t kHeaderBytes = 12;

// What a client has asked, and how.
struct Asked {
  std::uint16_t id = 0;
  bool wantsRecursion = false, edns = false;
  std::size_t most = 0;  // bytes of the answer
  std::string owner;     // as it came; empty: no question could be read
  std::uint16_t type = 0;
};

// With as many whole answers as fit, the first ones, each with its additional record. EDNS comes last: some clients read
// nothing behind it.
std::string writePacket(const Asked& asked, const Answer& answer, std::uint32_t ttl = 0);

}  // namespace clusterkit::dns
