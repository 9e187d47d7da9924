// A service manager's end of NOTIFY_SOCKET, from which a test reads a daemon's notifications.
#pragma once

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstring>
#include <stdexcept>
#include <string>
#include <vector>

#include "support/temp_dir.hpp"

namespace clusterkit::test {

class NotifySocket {
 public:
  NotifySocket() {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    path().copy(address.sun_path, sizeof address.sun_path - 1);
    if (::bind(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
      throw std::runtime_error("bind " + path() + ": " + std::strerror(errno));
  }
  NotifySocket(const NotifySocket&) = delete;
  NotifySocket& operator=(const NotifySocket&) = delete;
  ~NotifySocket() { ::close(socket_); }

  std::string path() const { return (directory_.path() / "notify").string(); }

  // Returns the messages that have arrived since the last call.
  std::vector<std::string> messages() {
    std::vector<std::string> all;
    std::string message(4096, '\0');
    for (ssize_t size = 0; (size = ::recv(socket_, message.data(), message.size(), MSG_DONTWAIT)) >= 0;)
      all.push_back(message.substr(0, static_cast<std::size_t>(size)));
    return all;
  }

 private:
  TempDir directory_;
  int socket_ = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
};

}  // namespace clusterkit::test
