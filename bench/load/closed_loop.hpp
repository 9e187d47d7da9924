// Clients of one connection each, all served by one thread of epoll.
#pragma once

#include <functional>

#include "load/round.hpp"

namespace clusterkit::bench {

using MakeWire = std::unique_ptr<Wire> (*)(const std::string& host, std::size_t valueBytes);

// As a Drive, over wires of one protocol.
Measured drive(const std::vector<std::uint16_t>& ports, MakeWire makeWire, const Load& load);

inline constexpr std::chrono::seconds kMaxWatch{180};
// Each client sends `request` once, and then `whenAsked` is called. Returns the time of the last answer.
Round::Clock::time_point askOnce(std::uint16_t port, MakeWire makeWire, const Load& load,
                                 const Request& request, const std::function<void()>& whenAsked);

}  // namespace clusterkit::bench
