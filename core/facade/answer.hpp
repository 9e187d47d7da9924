// How a node answers its front ends. A callback comes exactly once, on any thread, possibly before the call returns. It must be
// quick: it only hands the answer on.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "base/call_outcome.hpp"
#include "cluster/model/command.hpp"

namespace clusterkit::facade {

// Why a request did not get an answer of its own. All but Unknown mean: definitely not applied.
enum class FailureKind : std::uint8_t {
  NoLeader,     // no leader was found in time, or no quorum answered a read
  NotLeader,    // leadership moved while the request was under way, before it was logged
  NotReady,     // this node is not yet part of a cluster
  Unavailable,  // stopping, a queue is full
  NoSpace,      // disk or memory is full
  Refused,      // by the present state; the message says what would break
  Removed,      // a member that was removed for good
  NotFound,
  Invalid,
  TooLarge,
  Unsupported,  // the plugin in use cannot do it
  TimedOut,     // a read or a preparation was not ready in time
  Unknown,      // a write: possibly applied
  Internal,
};

struct Failure {
  FailureKind kind = FailureKind::Internal;
  std::string message;  // one line for people
};

template <class T>
using Answer = Result<T, Failure>;
template <class T>
using Callback = std::function<void(Answer<T>)>;

struct WriteOptions {
  MonotonicTime deadline;                  // after it the outcome may be reported Unknown
  std::optional<Idempotency> idempotency;  // passed on into the command
  std::string by = {};                     // Call::by, for events and the audit
};

}  // namespace clusterkit::facade
