// Encodes packets in one pass. The functions are pure.
#pragma once

#include <cstdint>
#include <string>

#include "dns/record.hpp"
#include "dns/reply.hpp"

namespace clusterkit::dns {

inline constexpr std::size_t kHeaderBytes = 12;
inline constexpr std::uint16_t kClassInternet = 1;

// Asked holds the parts of a query that its reply depends on.
struct Asked {
  std::uint16_t flags = 0;  // These are the flags of the query's header.
  bool edns = false, wantsDnssec = false;
  std::size_t most = 0;  // The reply may have at most this many bytes.
  std::string owner;  // This is the queried name in wire format. It is empty if no question could be parsed.
  std::uint16_t type = 0, recordClass = kClassInternet;
};

// Encodes as many of the leading answer records as fit, and sets the TC flag if some do not. Glue gets the
// remaining space, and missing glue does not set TC (RFC 2181, 9). The EDNS record comes last, because some
// clients read nothing after it.
Reply writeReply(const Asked& asked, const Answer& answer);

// Encodes a query for a recursor.
std::string writeQuestion(std::uint16_t id, const Name& name, Type type);

}  // namespace clusterkit::dns
