// Questions and answers as bytes. Pure, but for the library that is loaded.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "dns/record.hpp"
#include "dns/reply.hpp"

namespace clusterkit::dns {

// The reply to what a client has sent; nothing when it is no question, and must not be answered. `ask` says what is known.
std::optional<Reply> answerPacket(std::string_view packet, bool udp,
                                  const std::function<Answer(Question)>& ask);

}  // namespace clusterkit::dns
