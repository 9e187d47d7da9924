// What travels inside a TLS connection: frames of one byte for the kind, four for the size, and the payload. Numbers
// are little-endian. Pure.
#pragma once

#include <clusterkit/transport.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace clusterkit::tls_transport {

// After the greetings, frames of other kinds are skipped: they are of a later version.
enum class FrameKind : std::uint8_t { Hello = 1, Welcome = 2, Message = 3, Ping = 4, Pong = 5 };

inline constexpr std::size_t kFrameHead = 5;
inline constexpr std::size_t kLargestGreeting = 256;  // a later version may append fields

// The first frame of both ends: Hello of the node that dials, Welcome of the other.
struct Greeting {
  std::uint64_t from = 0, to = 0;  // members
  std::uint64_t session = 0;       // random at each start of the sender
  std::uint32_t lane = 0;
  friend bool operator==(const Greeting&, const Greeting&) = default;
};

std::string frameOf(FrameKind kind);  // without a payload
std::string frameOf(FrameKind kind, const Greeting& greeting);
std::string frameOf(const ck_message& message, std::size_t bytes);  // `bytes`: of all its parts
std::optional<Greeting> parseGreeting(std::string_view payload);

class FrameReader {
 public:
  // Both functions may throw; the reader is of no more use then.
  class Handler {
   public:
    virtual ~Handler() = default;
    // False: the payload is skipped, and takes no memory.
    virtual bool wants(FrameKind kind, std::size_t size) = 0;
    virtual void take(FrameKind kind, std::string payload) = 0;
  };

  void feed(std::string_view bytes, Handler& handler);

 private:
  std::string head_, payload_;
  std::size_t missing_ = 0;  // of the payload, once the head is whole
  bool wanted_ = false;
};

}  // namespace clusterkit::tls_transport
