// Parses the start of a ZMTP 3 connection (RFC 37) to learn which security mechanism the other side uses.
// Pure.
//
//   0 signature: FF, eight bytes, 7F   10 version   11 its minor part   12 mechanism, 20 bytes, padded with 0
//
// Each side sends its version when it has the other's signature, and the rest when it has the other's
// version.
#pragma once

#include <cstddef>
#include <string_view>

namespace clusterkit::zmq {

// The signature and the version, exactly as a ROUTER of libzmq sends them. They make the other side send its
// mechanism.
inline constexpr std::string_view greetingStart{"\xFF\0\0\0\0\0\0\0\x01\x7F\x03", 11};
inline constexpr std::size_t greetingSize = 32;  // up to the end of the mechanism

enum class Greeting { incomplete, plain, curve, foreign };

// Classifies the first bytes of a connection, at most greetingSize. `foreign` means that the other side is
// not a node, whatever follows.
Greeting readGreeting(std::string_view bytes);

}  // namespace clusterkit::zmq
