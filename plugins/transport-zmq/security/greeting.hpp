// How a ZMTP 3 connection begins (RFC 37): which mechanism the other side speaks. Pure.
//
//   0 signature: FF, eight bytes, 7F   10 version   11 its minor part   12 mechanism, 20 bytes, padded with 0
//
// Each side sends its version when it has the other's signature, and the rest when it has the other's version.
#pragma once

#include <cstddef>
#include <string_view>

namespace clusterkit::zmq {

// Signature and version, exactly as a ROUTER of libzmq sends them: enough to be told the mechanism.
inline constexpr std::string_view greetingStart{"\xFF\0\0\0\0\0\0\0\x01\x7F\x03", 11};
inline constexpr std::size_t greetingSize = 32;  // up to the end of the mechanism

enum class Greeting { incomplete, plain, curve, foreign };

// Of the first bytes of a connection, at most greetingSize. `foreign`: no node of ours, whatever follows.
Greeting readGreeting(std::string_view bytes);

}  // namespace clusterkit::zmq
