// The frames inside a TLS connection: one byte for the kind, four for the size, and the payload. Numbers are
// little-endian. Nothing here does I/O.
#pragma once

#include <clusterkit/transport.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace clusterkit::tls_transport {

// After the greetings, frames of unknown kinds are skipped: they come from a later version.
enum class FrameKind : std::uint8_t { Hello = 1, Welcome = 2, Message = 3, Ping = 4, Pong = 5 };

inline constexpr std::size_t kFrameHead = 5;
inline constexpr std::size_t kLargestGreeting = 256;  // a later version may append fields

// The payload of each end's first frame: Hello from the node that dials, and Welcome from the other.
struct Greeting {
  std::uint64_t from = 0, to = 0;  // Member ids.
  std::uint64_t session = 0;       // A random number that the sender draws at each start.
  std::uint32_t lane = 0;
  friend bool operator==(const Greeting&, const Greeting&) = default;
};

std::string frameOf(FrameKind kind);  // Encodes a frame without a payload.
std::string frameOf(FrameKind kind, const Greeting& greeting);
std::string frameOf(const ck_message& message, std::size_t bytes);  // `bytes` is the total size of the parts.
// Returns nothing if the payload is too short, the sender is 0, or the lane is unknown.
std::optional<Greeting> parseGreeting(std::string_view payload);

// Splits a stream of bytes into frames. For one thread at a time.
class FrameReader {
 public:
  // Both functions may throw. The reader must not be used afterwards.
  class Handler {
   public:
    virtual ~Handler() = default;
    // Returns whether take() should get this frame. Otherwise the payload is skipped, and takes no memory.
    virtual bool wants(FrameKind kind, std::size_t size) = 0;
    virtual void take(FrameKind kind, std::string payload) = 0;
  };

  void feed(std::string_view bytes, Handler& handler);

 private:
  std::string head_, payload_;
  std::size_t missing_ = 0;  // The payload bytes still to come, once the head is complete.
  bool wanted_ = false;
};

}  // namespace clusterkit::tls_transport
