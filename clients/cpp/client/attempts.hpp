// What the attempts of one request have come to. A change carries an Idempotency-Key, so every request may be sent again,
// whatever became of it. Pure. One thread.
#pragma once

#include <clusterkit/client.hpp>
#include <string>

#include "http/client/http_client.hpp"

namespace clusterkit {

// Whether another node would say the same. Not when this one is away from the cluster, or no node at all.
bool isFinal(const http::ClientAnswer& answer);

// How long nobody should ask again: the node limits what this client may do.
Duration pauseAfter(const http::ClientAnswer& answer);

// The time was over, and no node had decided. A later request may succeed.
class OutageError : public ClientError {
 public:
  using ClientError::ClientError;
};

class Attempts {
 public:
  explicit Attempts(bool changes) : changes_(changes) {}

  void silent(const http::ClientError& error);
  // Likewise, but the request's own time ran out. That says less than what the attempts before it were told.
  void cutShort(const http::ClientError& error);
  // True: the cluster has decided, and this is its answer. False: the request is to be sent again.
  bool decided(const http::ClientAnswer& answer);

  // A refusal that decided(), with what the attempts before it may have done.
  ClientError refused(const http::ClientAnswer& answer) const;
  OutageError givenUp() const;  // the time is over

 private:
  const bool changes_;
  bool maybeApplied_ = false, answered_ = false;  // the latter: the last attempt
  std::string code_ = "unreachable", message_ = "no node was asked";
};

}  // namespace clusterkit
