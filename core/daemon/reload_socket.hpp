// A reload that can be waited for without address, certificate or token: ExecReload of a service. A connection to
// the Unix socket is the request. The response is one digit, the exit code, and then the reason.
#pragma once

#include <functional>
#include <string>

#include "facade/reload_api.hpp"
#include "os/owned_descriptor.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

class ReloadSocket {
 public:
  using Reload = std::function<void(facade::Callback<facade::ReloadView>)>;

  // Listens where CLUSTERKITD_RELOAD_SOCKET says, for this user only, and takes the variable out of the environment.
  // Without it, it does nothing. Before other threads use the environment. Throws ConfigError.
  ReloadSocket();
  ~ReloadSocket();
  ReloadSocket(const ReloadSocket&) = delete;
  ReloadSocket& operator=(const ReloadSocket&) = delete;

  // Requests wait until this is called. The loop stops before this object ends.
  void serve(EventLoop& loop, Reload reload);

 private:
  std::string path_;
  OwnedDescriptor listener_;
};

// Returns when the node at `path` has taken all of its configuration. Throws NodeFailure.
void reloadNodeAt(const std::string& path);

}  // namespace clusterkit
