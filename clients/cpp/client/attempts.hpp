// Decides when a request is retried, and what its error says. A change carries an Idempotency-Key, so any
// request may be sent again, whatever became of the earlier attempts.
#pragma once

#include <clusterkit/client.hpp>
#include <string>

#include "http/client/http_client.hpp"

namespace clusterkit {

// Returns true if every other node would give the same response. That is not so for a 5xx, 408 or 429, for a
// removed node, or for a server that is not a node.
bool isFinal(const http::ClientAnswer& response);

// Returns the pause that a 429 asks for in Retry-After, and zero for any other status.
Duration pauseAfter(const http::ClientAnswer& response);

// OutageError means that the timeout passed before any node gave a final response. A later request may
// succeed.
class OutageError : public ClientError {
 public:
  using ClientError::ClientError;
};

// Attempts accumulates the results of the attempts of one request. It does no I/O, and one thread uses it.
class Attempts {
 public:
  // `changes` is true if the request may change the cluster's state.
  explicit Attempts(bool changes) : changes_(changes) {}

  // Records an attempt that got no response.
  void silent(const http::ClientError& error);
  // Records an attempt that the request's own deadline has ended. If the attempt before it got a response,
  // that response's error is kept, because it says more.
  void cutShort(const http::ClientError& error);
  // Returns true if `response` is final. Otherwise records it, and the caller sends the request again.
  bool decided(const http::ClientAnswer& response);
  // Records a response that has changed nothing, whatever its outcome says.
  void notApplied(const http::ClientAnswer& response);

  bool maybeApplied() const { return maybeApplied_; }
  // Turns a final error response into a ClientError, whose applied() also covers the earlier attempts.
  ClientError refused(const http::ClientAnswer& response) const;
  // Returns the error for a request whose time is over.
  OutageError givenUp() const;

 private:
  const bool changes_;
  // maybeApplied_ covers all attempts. answered_ says whether the last attempt got a response.
  bool maybeApplied_ = false, answered_ = false;
  std::string code_ = "unreachable", message_ = "no node was asked";
};

}  // namespace clusterkit
