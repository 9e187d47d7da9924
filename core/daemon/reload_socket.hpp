// A reload that a service manager's ExecReload can wait for, without an address, a certificate or a token. A
// connection to the Unix socket is the request. The response is one digit, the exit code, followed by the
// reason.
#pragma once

#include <functional>
#include <string>

#include "facade/reload_api.hpp"
#include "os/owned_descriptor.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

// ReloadSocket is the daemon's end of the socket. Use it on the main thread.
class ReloadSocket {
 public:
  using Reload = std::function<void(facade::Callback<facade::ReloadView>)>;

  // Listens at the path in CLUSTERKITD_RELOAD_SOCKET, for this user only, and removes the variable from the
  // environment. Does nothing if the variable is unset. Construct it before other threads use the
  // environment. Throws ConfigError if it cannot listen.
  ReloadSocket();
  ~ReloadSocket();
  ReloadSocket(const ReloadSocket&) = delete;
  ReloadSocket& operator=(const ReloadSocket&) = delete;

  // Begins to call `reload` on `loop` for each request. Earlier requests wait until then. The loop must stop
  // before this object is destroyed.
  void serve(EventLoop& loop, Reload reload);

 private:
  std::string path_;
  OwnedDescriptor listener_;
};

// Asks the node at `path` to reload, and waits up to a minute. Throws NodeFailure with the exit code if no
// node responds, or if the reload was refused or is incomplete.
void reloadNodeAt(const std::string& path);

}  // namespace clusterkit
