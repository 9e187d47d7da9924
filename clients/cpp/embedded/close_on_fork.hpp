// Keeps the child of a fork from holding a node's ports, client connections and data directory. Otherwise
// clients would not see their connections end, and the node could not start again while the child runs.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "net/socket.hpp"

namespace clusterkit {

// Linux has no close-on-fork flag, and plugins and their libraries open descriptors on their own. So while a
// CloseOnFork exists, each child looks through its descriptors before fork() returns, and replaces those of
// the node with /dev/null. It finds none without /proc. Any thread may create or destroy an object.
class CloseOnFork {
 public:
  struct Port {
    int type;  // This is SOCK_STREAM or SOCK_DGRAM.
    net::SocketAddress address;
  };

  // Covers the sockets whose local address is one of `ports`, `dataDir` itself, and the files of its storage
  // plugin. Throws std::filesystem::filesystem_error if `dataDir` cannot be resolved.
  CloseOnFork(std::vector<Port> ports, const std::filesystem::path& dataDir);
  ~CloseOnFork();
  CloseOnFork(const CloseOnFork&) = delete;
  CloseOnFork& operator=(const CloseOnFork&) = delete;

 private:
  static void closeInChild();
  bool coversSocket(int descriptor) const;
  bool coversFile(std::string_view path) const;

  const std::vector<Port> ports_;
  const std::string dataDir_;
  CloseOnFork* next_ = nullptr;
};

}  // namespace clusterkit
