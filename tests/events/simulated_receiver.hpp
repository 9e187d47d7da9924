// Delivers events to a model of a webhook's receiver in simulated time. The rules for the batch size and for
// statuses are the product's. The loop around them stands for a HookSink with default settings.
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <ranges>
#include <utility>

#include "events/batch_size.hpp"
#include "os/waits.hpp"
#include "verdict.hpp"

namespace clusterkit::test::receivers {

using namespace std::chrono_literals;

inline constexpr Duration kTimeout = 30s;

struct Request {
  Duration at;
  int first, size;  // Events are numbered from 0.
  bool unhandled;   // The request has an event of the type that some receivers do not handle.
};
struct Response {
  int status = 200;
  Duration took = 20ms, retryAfter = 0s;
};
using Receiver = std::function<Response(const Request&)>;

struct Run {
  Duration took{};
  int requests = 0, deadLetters = 0;
};

// The first event and the next two come on their own. Then all others are waiting.
inline int waitingAt(int next, int events) { return (next < 1 ? 1 : next < 3 ? 3 : events) - next; }
inline bool isUnhandled(int event) { return event % 100 >= 5 && event % 100 < 25; }

inline SinkAnswer answerOf(const Response& response) {
  if (response.took >= kTimeout) return {Status::Timeout, {}, {}};
  if (response.status == 200) return {};
  const bool retry = webhook::verdictOf({response.status, ""}, "receiver", 0).status == CK_RETRY;
  return {retry ? Status::Retry : Status::Invalid, {}, response.retryAfter};
}

struct Workload {
  int events, batch;
  bool twoTypes = false;
};

// With `restart`, the node restarts once, as soon as the sink has passed eight events.
inline Run deliver(const Workload& load, Receiver receiver, bool restart) {
  auto size = std::make_unique<BatchSize>(kTimeout);
  Run run;
  for (int next = 0, attempts = 0; next < load.events && run.took < 24h; ++run.requests) {
    if (next >= 8 && std::exchange(restart, false)) size = std::make_unique<BatchSize>(kTimeout);
    const int count = std::min({static_cast<int>(size->get()), load.batch, waitingAt(next, load.events)});
    const bool unhandled =
        load.twoTypes && std::ranges::any_of(std::views::iota(next, next + count), isUnhandled);
    const Response response = receiver({run.took, next, count, unhandled});
    const Duration took = std::min(response.took, kTimeout);
    run.took += took;
    const SinkAnswer answer = answerOf(response);
    const bool backsOff =
        size->learn(static_cast<std::size_t>(count), answer, took) == BatchSize::Next::AfterBackoff;
    if (answer.status == Status::Ok || (count == 1 && !answer.mayRetry())) {
      run.deadLetters += answer.status == Status::Ok ? 0 : 1;
      next += count;
      attempts = 0;
    } else if (count == 1) {
      run.took += std::max(answer.retryAfter, backoffPause(static_cast<std::uint64_t>(attempts++), 1s, 1min));
    } else {
      run.took += backsOff ? 1s : answer.retryAfter;
    }
  }
  return run;
}

}  // namespace clusterkit::test::receivers
