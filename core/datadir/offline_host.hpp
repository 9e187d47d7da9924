// A minimal host for plugins that run without a node.
#pragma once

#include <exception>

#include "host/instance/host_services.hpp"
#include "runtime/thread_loop.hpp"
#include "runtime/workers.hpp"

namespace clusterkit {

// OfflineHost gives plugins a running loop and workers, and discards their metrics. Only one thread at a time
// may use it.
class OfflineHost {
 public:
  // `log` must outlive the host.
  explicit OfflineHost(Log& log);
  // Calls end().
  ~OfflineHost();
  OfflineHost(const OfflineHost&) = delete;
  OfflineHost& operator=(const OfflineHost&) = delete;

  HostParts parts();

  // Runs `task` on the loop and waits for it. An exception of the task is rethrown to the caller.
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
  // Stops the loop, after which no task runs. Call it before destroying anything that tasks use.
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
