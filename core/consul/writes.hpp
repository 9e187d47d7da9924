// Proposes the writes of Consul's clients, and converts the outcomes to responses.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <utility>

#include "api/common/api_answers.hpp"

namespace clusterkit::consul {

// The timeout of a write. Clients wait slightly longer, and some treat a node that does not respond as
// broken.
inline constexpr std::chrono::seconds kResponseTime{3};

inline MonotonicTime responseDeadline() { return std::chrono::steady_clock::now() + kResponseTime; }
facade::WriteOptions optionsFor(const http::Call& call);

using Respond = std::function<http::Response(const Outcome&)>;

// Proposes `command`. `respond` gets every outcome, including refusals, on any thread, and may throw
// RequestError.
void propose(const facade::Cluster& api, http::Call& call, CommandBody command, Respond respond);
// Acts as propose(), for a command that acquires locks.
void proposeLocks(const facade::Cluster& api, http::Call& call, CommandBody command, Respond respond);

// Wraps `done`, and replaces the message of a NotFound failure with the result of `words`, because clients
// compare it.
template <class T>
facade::Callback<T> whenNotFound(facade::Callback<T> done, std::function<std::string()> words) {
  return [done = std::move(done), words = std::move(words)](facade::Answer<T> response) {
    if (!response && response.failure().kind == facade::FailureKind::NotFound)
      response.failure().message = words();
    done(std::move(response));
  };
}

// Returns "true" for an applied change, and "false" if it lost to another write or lock holder. Throws
// RequestError for any other outcome.
http::Response trueOrFalse(const Outcome& outcome);
http::Response sayTrue();
// Throws RequestError unless the command was applied: 400 for invalid input, which clients do not retry, and
// 500 for every other refusal.
void requireApplied(const Outcome& outcome);

}  // namespace clusterkit::consul
