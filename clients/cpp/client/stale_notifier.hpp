// Tells a program when its map exceeds the maximum age, and when the map is current again. The Client and the
// embedded Node share it.
#pragma once

#include <clusterkit/types.hpp>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

namespace clusterkit {

// Returns why the options `maxAge` and `onStale` cannot be used, or an empty string if they can.
std::string maxAgeProblem(Duration maxAge, bool hasCallback);

// Returns a function that passes only changes on to `onStale`, which may be empty. The first change is to
// true. Copies share their state, so the child of a fork continues from what its parent has reported.
std::function<void(bool)> changesOnly(std::function<void(bool)> onStale);

// StaleNotifier has a thread of its own, so that a request which hangs does not delay the report, and a slow
// callback does not delay the map. Any thread may use it, but `report` must not destroy it.
class StaleNotifier {
 public:
  // `timeLeft` returns the time until the map is stale, which is zero or less once it is. `report` is told
  // whether the map is stale, at that time and at least every 100 ms. Neither function may throw.
  StaleNotifier(std::function<Duration()> timeLeft, std::function<void(bool stale)> report);
  ~StaleNotifier() { stop(); }
  StaleNotifier(const StaleNotifier&) = delete;
  StaleNotifier& operator=(const StaleNotifier&) = delete;

  // Starts the thread, unless it runs or stop() was called. Throws std::system_error if that fails.
  void start();
  // Ends the thread, and waits for it unless `report` is the caller.
  void stop();

 private:
  void run();

  const std::function<Duration()> timeLeft_;
  const std::function<void(bool)> report_;
  // The mutex guards the members below.
  std::mutex mutex_;
  std::condition_variable woken_;
  bool stopped_ = false;
  std::thread thread_;
};

}  // namespace clusterkit
