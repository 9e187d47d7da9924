// One table of receivers for the rules on batch sizes and on 403 and 404.
#include <gtest/gtest.h>

#include "simulated_receiver.hpp"

namespace clusterkit::test::receivers {
namespace {

// One request times out: the first that has at least `size` events.
Receiver constantDelay(int size) {
  return [size, hung = false](const Request& request) mutable {
    return Response{200, request.size >= size && !std::exchange(hung, true) ? 60s : 15s};
  };
}
Receiver delayPerEvent(Duration delay) {
  return [delay](const Request& request) { return Response{200, request.size * delay}; };
}
Receiver sizeLimit(int size) {
  return [size](const Request& request) { return Response{request.size > size ? 413 : 200}; };
}
Receiver rateLimit(Duration interval, Duration retryAfter, const Receiver& behind = sizeLimit(1000)) {
  return [=, free = Duration()](const Request& request) mutable {
    if (request.at < free) return Response{429, 20ms, retryAfter};
    free = request.at + interval;
    return behind(request);
  };
}
Response gatewayTimeout(const Request& request) {
  return request.size > 100 ? Response{504, 10s} : Response{200, request.size * 100ms};
}
Receiver deployment(Response meanwhile) {
  return [meanwhile](const Request& request) {
    return request.first >= 3 && request.at < 10min ? meanwhile : Response();
  };
}
Response unhandledType(const Request& request) { return {request.unhandled ? 422 : 200}; }
Response badEvent(const Request& request) {
  return {request.first <= 700 && request.first + request.size > 700 ? 400 : 200};
}

struct Row {
  const char* name;
  Workload load;
  Receiver receiver;
  // These limits hold with and without a restart.
  Duration maxTime;
  int maxDeadLetters = 0;
};

std::vector<Row> table() {
  return {
      {"constant delay, a large batch times out", {2000, 1000}, constantDelay(1000), 250s},
      {"constant delay, a small batch times out", {2000, 1000}, constantDelay(2), 250s},
      {"100 ms per event", {20000, 1000}, delayPerEvent(100ms), 2300s},
      {"2 s per event", {2000, 1000}, delayPerEvent(2s), 4500s},
      {"20 s per event", {200, 1000}, delayPerEvent(20s), 4500s},
      {"rate limit with Retry-After", {6000, 1000}, rateLimit(1s, 1s), 8s},
      {"rate limit without Retry-After", {6000, 1000}, rateLimit(10s, 0s), 125s},
      {"size limit of 20", {6000, 1000}, sizeLimit(20), 9s},
      {"size limit of 600", {20000, 1000}, sizeLimit(600), 1200ms},
      {"rate limit and size limit", {6000, 1000}, rateLimit(1s, 1s, sizeLimit(100)), 135s},
      {"gateway timeout", {6000, 1000}, gatewayTimeout, 1200s},
      {"deployment with 404", {500, 1}, deployment({404}), 11min},
      {"deployment with 403, batches", {500, 1000}, deployment({403}), 11min},
      {"deployment with 503", {6000, 1000}, deployment({503}), 11min},
      {"deployment that hangs", {6000, 1000}, deployment({200, 1min}), 11min},
      {"unhandled type", {500, 1, true}, unhandledType, 11s, 100},
      {"unhandled type, batches", {500, 1000, true}, unhandledType, 4s, 100},
      {"one bad event", {6000, 1000}, badEvent, 1300ms, 1},
  };
}

TEST(ReceiverTable, EveryReceiverGetsItsEventsInTimeWithAndWithoutARestart) {
  for (const Row& row : table())
    for (const bool restart : {false, true}) {
      SCOPED_TRACE(std::string(row.name) + (restart ? ", with a restart" : ""));
      const auto run = deliver(row.load, row.receiver, restart);
      EXPECT_LE(run.took / 1ms, row.maxTime / 1ms) << run.requests << " requests";
      EXPECT_LE(run.deadLetters, row.maxDeadLetters);
    }
}

}  // namespace
}  // namespace clusterkit::test::receivers
