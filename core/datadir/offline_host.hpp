// The little of a host that a plugin needs to be used without a node: a loop of its own, and workers. Blocking; one
// thread at a time.
#pragma once

#include <exception>

#include "host/instance/host_services.hpp"
#include "runtime/thread_loop.hpp"
#include "runtime/workers.hpp"

namespace clusterkit {

class OfflineHost {
 public:
  explicit OfflineHost(Log& log);  // it outlives the host
  ~OfflineHost();                  // end()
  OfflineHost(const OfflineHost&) = delete;
  OfflineHost& operator=(const OfflineHost&) = delete;

  HostParts parts();

  // Runs the task on the loop and waits for it; what it throws is thrown here.
  template <class F>
  void onLoop(F task) {
    std::exception_ptr thrown;
    loop_.call([&] {
      try {
        task();
      } catch (...) {
        thrown = std::current_exception();
      }
    });
    if (thrown) std::rethrow_exception(thrown);
  }
  // No task runs any more. Before what the tasks use is destroyed.
  void end() { loop_.stop(); }

 private:
  Log& log_;
  NoMetrics metrics_;
  PluginFaults faults_;
  RunningLoop loop_;
  ThreadWorkers workers_;
  TokenTable tokens_;
};

}  // namespace clusterkit
