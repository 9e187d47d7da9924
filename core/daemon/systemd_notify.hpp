// Notifies systemd, for a unit with Type=notify. Each message is a datagram to the socket that NOTIFY_SOCKET
// names; sd_notify(3) lists the messages.
#pragma once

#include <clusterkit/types.hpp>
#include <optional>
#include <string>

#include "runtime/log.hpp"

namespace clusterkit {

// SystemdNotifier sends these messages from any thread, and logs those that cannot be delivered.
class SystemdNotifier {
 public:
  // Removes systemd's variables from the environment, so that no child process notifies in this one's name.
  // Construct it before other threads use the environment. Without the variables, all messages are dropped.
  // `log` must outlive the object.
  explicit SystemdNotifier(Log& log);
  ~SystemdNotifier();
  SystemdNotifier(const SystemdNotifier&) = delete;
  SystemdNotifier& operator=(const SystemdNotifier&) = delete;

  // Returns true if a service manager receives the messages.
  bool listens() const { return socket_ >= 0; }
  // Returns how long after the last alive() systemd considers the process hung and kills it. Returns nothing
  // if there is no watchdog.
  std::optional<Duration> watchdog() const { return watchdog_; }

  void ready();
  // Reports a reload, which lasts until the next ready().
  void reloading();
  // Reports a stop, and asks systemd to allow `longest` for it.
  void stopping(Duration longest);
  // Resets the watchdog, and sets the line that `systemctl status` shows. It never blocks.
  void alive(std::string status);

 private:
  void send(const std::string& message, int flags = 0);

  Log& log_;
  int socket_ = -1;
  std::optional<Duration> watchdog_;
};

}  // namespace clusterkit
