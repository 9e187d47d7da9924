// Parses a query packet and builds its reply. It does no I/O.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "dns/record.hpp"
#include "dns/reply.hpp"

namespace clusterkit::dns {

// Returns the reply to a client's packet, and calls `ask` for the records. A malformed or unsupported query
// gets a reply with an error code. Returns nothing if the packet is a response or is shorter than a header;
// such a packet must not be answered.
std::optional<Reply> answerPacket(std::string_view packet, bool udp,
                                  const std::function<Answer(Question)>& ask);

}  // namespace clusterkit::dns
