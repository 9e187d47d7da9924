// Answers that wait for something to happen, or go on while it happens. The connection of the request owns
// them and drops them when the client leaves; they are asked again after a signal that concerns them.
// HTTP loop only; none may block, and what one looks at it lets go of before it returns.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "http/common/message.hpp"
#include "http/server/connection_socket.hpp"

namespace clusterkit::http {

class Responder;
struct Interest;
struct QuietSpan;

// Continues a request as a handler does: it responds, or begins a poll. An exception becomes an error response.
using Continuation = std::function<void(Responder&)>;

// Tells the loop which signals (HttpServer::signaller()) concern a poll or a stream. See interest.hpp.
class Waiting {
 public:
  virtual ~Waiting() = default;
  // Asked whenever it continues to wait. If it names no subject, every signal concerns it.
  virtual void describe([[maybe_unused]] Interest& interest) const {}
  // Told before it is asked for anything else, so that its cursor can pass what it was not woken for.
  virtual void skip([[maybe_unused]] const QuietSpan& quiet) {}
};

// One answer, given as soon as there is something to say.
class LongPoll : public Waiting {
 public:
  // The answer, once there is one. Asked when the wait begins and after every signal that concerns it.
  virtual std::optional<Response> look() = 0;
  // The answer when the time is over, the client sends no more, or the server stops.
  virtual Response giveUp() = 0;
  // Asked after look() has returned nothing, and with `last` before giveUp(). A poll whose next step is too
  // slow for the loop returns that step. The poll is then destroyed, and the step runs as with
  // Responder::offload().
  virtual Continuation offloaded([[maybe_unused]] bool last) { return {}; }
  // Works like offloaded(), and is asked before it, but the step runs on the loop as with
  // Responder::resume(). This is for a poll whose next step is a request to the cluster.
  virtual Continuation resumed([[maybe_unused]] bool last) { return {}; }
};

// An answer without an end of its own. It is taken piece by piece, the next one when the client has read the
// one before: who reads slowly costs no memory.
class StreamSource : public Waiting {
 public:
  enum class Next : std::uint8_t {
    Later,  // nothing more until the next signal
    More,   // ask again as soon as this piece is out
    End,    // that was the last one
  };

  // Appends the next piece, about `kStreamPiece` bytes. Asked when the stream begins and after every signal
  // that concerns it.
  virtual Next take(OutputQueue& out) = 0;
  // Appends a sign of life, for a client that got nothing else for a while.
  virtual void beat(OutputQueue& out) = 0;
  // Appends the last words: the server stops.
  virtual void finish(OutputQueue& out) = 0;
};

inline constexpr std::size_t kStreamPiece = 16 * 1024;

}  // namespace clusterkit::http
