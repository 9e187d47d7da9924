// What the server asks of those who answer requests.
#pragma once

#include <optional>
#include <variant>

#include "http/common/message.hpp"
#include "http/server/responder.hpp"

namespace clusterkit::http {

// How large a body this request may bring.
struct BodyLimit {
  std::size_t bytes = 0;
  // Set for probes and lease renewals. They never wait behind large writes or lists, and they are served even on a
  // connection that exceeds a limit.
  bool urgent = false;
};

// Asked by one thread of a server, its loop, unless it is given to the server twice.
class RequestHandler {
 public:
  virtual ~RequestHandler() = default;

  // [loop] The head of a request is in, its body is not yet: either the answer that refuses it, or how much
  // of a body is worth reading.
  virtual std::variant<BodyLimit, Response> admit(const Request& head) = 0;

  // [loop] The server asks this first. A handler returns nothing if it would refuse the request because of a
  // state that may be stale. The server then reads no further and calls catchUp(), which either fails the
  // request or resumes it. In the second case admit() decides.
  virtual std::optional<std::variant<BodyLimit, Response>> tryAdmit(const Request& head) {
    return admit(head);
  }
  virtual void catchUp(Responder& responder) { responder.resume({}); }

  // [loop] Must not block. Answers through `responder`, now or later (move it away to keep it). May throw: a
  // RequestError is answered as it says, anything else as 500.
  virtual void handle(const Request& request, Responder& responder) = 0;

  // [loop] For the headers of every answer.
  virtual Position position() const = 0;
  // [loop] May add headers to any response, just before it is written. It must not throw. `request` is empty
  // if it could not be parsed.
  virtual void addHeaders([[maybe_unused]] const Request& request,
                          [[maybe_unused]] Response& response) const {}

  // Of every error on its port, also of those that the server finds itself.
  virtual ErrorWriter errors() const { return errorResponse; }
};

}  // namespace clusterkit::http
