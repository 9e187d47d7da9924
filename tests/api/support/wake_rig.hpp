// Compares the waking of polls and streams by subject with a model that visits all of them after every
// change. It takes the place of the HTTP loop, so it needs no socket and no thread, and is deterministic.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "api/support/fake_cluster.hpp"
#include "http/server/request_handler.hpp"
#include "http/server/signaller.hpp"

namespace clusterkit::http::test {

struct WakeRequest {
  std::string target;
  Method method = Method::get;
  std::string body = {};
  Headers headers = {};
  bool streams = false;
  // If this is true and the model responds, the request may keep waiting.
  std::function<bool()> mayKeepWaiting = {};
};

// Each watcher has its request twice: the model's copy is always visited, and the other one only when it is
// due. The test fails if the two ever say something different. The cluster must answer at once.
class WakeRig {
 public:
  WakeRig(FakeCluster& cluster, RequestHandler& handler);
  ~WakeRig();

  // Returns the response to a request, which does not wait.
  Response respondTo(const WakeRequest& request);
  // Adds a watcher. Whenever it has no request, it sends `next()`, which should have a current cursor.
  void watch(std::function<WakeRequest()> next);
  // Visits the waiters, and lets the watchers send their next requests. Returns the number of due waiters.
  std::size_t settle();
  // Ends the time of all polls, and asks all streams for a heartbeat.
  void passDeadlines();

  std::size_t waiting() const { return waiters_->size(); }
  // Returns the requests that were never woken with something to say.
  std::vector<std::string> silentTargets() const;

 private:
  struct Pending;
  struct Watcher;

  Pending send(const WakeRequest& request);
  void begin(Watcher& watcher);
  void compare(Watcher& watcher, const std::string& said, const std::string& modelSaid);

  FakeCluster& cluster_;
  RequestHandler& handler_;
  const std::shared_ptr<Waiters> waiters_ = std::make_shared<Waiters>();
  Signaller signaller_;
  std::vector<std::unique_ptr<Watcher>> watchers_;
};

}  // namespace clusterkit::http::test
