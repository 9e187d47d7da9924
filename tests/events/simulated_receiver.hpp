// Delivers events to a model of a webhook's receiver in simulated time. The rules for the batch size and for
// refusals are the product's. The loop around them stands for a HookSink with default settings.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "events/batch_size.hpp"
#include "os/waits.hpp"
#include "refusal_streak.hpp"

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

inline SinkAnswer answerOf(const Response& response, bool refusalIsRetried) {
  if (response.took >= kTimeout) return {Status::Timeout, {}, {}};
  if (response.status == 200) return {};
  const bool retry = refusalIsRetried || response.status == 429 || response.status >= 500;
  return {retry ? Status::Retry : Status::Invalid, {}, response.retryAfter};
}

struct Workload {
  int events, batch;
  bool twoTypes = false;
};

// With `restart`, the node restarts once, as soon as the sink has passed eight events.
inline Run deliver(const Workload& load, Receiver receiver, bool restart) {
  auto size = std::make_unique<BatchSize>(kTimeout);
  auto streak = std::make_unique<webhook::RefusalStreak>();
  Run run;
  for (int next = 0, attempts = 0; next < load.events && run.took < 24h; ++run.requests) {
    if (next >= 8 && std::exchange(restart, false)) {
      size = std::make_unique<BatchSize>(kTimeout);
      streak = std::make_unique<webhook::RefusalStreak>(streak->toSave());
    }
    const int count = std::min({static_cast<int>(size->get()), load.batch, waitingAt(next, load.events)});
    std::vector<std::string> types;
    for (int i = next; i < next + count; ++i) types.emplace_back(load.twoTypes && isUnhandled(i) ? "b" : "a");
    const Response response = receiver({run.took, next, count, std::ranges::count(types, "b") != 0});
    const Duration took = std::min(response.took, kTimeout);
    run.took += took;
    const auto now = static_cast<std::uint64_t>(run.took.count());
    const SinkAnswer answer =
        answerOf(response, took < kTimeout && streak->shouldRetry(response.status, types, now));
    const bool backsOff = size->learn(types.size(), answer, took) == BatchSize::Next::AfterBackoff;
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
