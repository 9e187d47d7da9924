// The types in which a node responds to its front ends.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "base/call_outcome.hpp"
#include "cluster/model/command.hpp"

namespace clusterkit::facade {

// FailureKind says why a request produced no result. Every kind but Unknown guarantees that the request was
// not applied.
enum class FailureKind : std::uint8_t {
  NoLeader,     // No leader was found in time, or no quorum confirmed a read.
  NotLeader,    // Leadership moved before the request was written to the log.
  NotReady,     // This node is not yet part of a cluster.
  Unavailable,  // The node is stopping, or a queue is full.
  NoSpace,      // The disk or the memory is full.
  Refused,      // The current state forbids the request. The message says what would break.
  Removed,      // The member was removed permanently.
  NotFound,
  Invalid,
  TooLarge,
  Unsupported,  // The plugin in use does not support the request.
  TimedOut,     // A read or a preparation did not finish in time.
  Unknown,      // The write may or may not have been applied.
  Internal,
};

struct Failure {
  FailureKind kind = FailureKind::Internal;
  std::string message;  // The message is one human-readable line.
};

// An Answer is the value that a request produced, or its Failure.
template <class T>
using Answer = Result<T, Failure>;
// A Callback is called exactly once, on any thread, possibly before the call that takes it returns. It must
// be quick, and should only pass the Answer on. A node that is being destroyed may drop it without a call.
template <class T>
using Callback = std::function<void(Answer<T>)>;

struct WriteOptions {
  MonotonicTime deadline;  // After the deadline, the write may fail with FailureKind::Unknown.
  // The idempotency key is copied into the command. If it is unset, a retry is applied again.
  std::optional<Idempotency> idempotency;
  std::string by = {};  // `by` names the requester (Call::by) in events and in the audit.
};

}  // namespace clusterkit::facade
