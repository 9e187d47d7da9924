// Packets as bytes, in one pass. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "dns/record.hpp"
#include "dns/reply.hpp"

namespace clusterkit::dns {

inline constexpr std::size_t kHeaderBytes = 12;
inline constexpr std::uint16_t kClassInternet = 1;

// What a client has asked, and how.
struct Asked {
  std::uint16_t flags = 0;  // of the header
  bool edns = false, wantsDnssec = false;
  std::size_t most = 0;  // bytes of the answer
  std::string owner;     // as it came; empty: no question could be read
  std::uint16_t type = 0, recordClass = kClassInternet;
};

// With as many whole answers as fit, the first ones. Their glue gets the room that is left, and its lack cuts nothing
// (RFC 2181, 9). EDNS comes last: some clients read nothing behind it.
Reply writeReply(const Asked& asked, const Answer& answer);

// A question for a recursor.
std::string writeQuestion(std::uint16_t id, const Name& name, Type type);

}  // namespace clusterkit::dns
