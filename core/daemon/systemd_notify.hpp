// What the program that started this process as a service is told: systemd, for a unit with Type=notify. Each
// message is a datagram to the socket that NOTIFY_SOCKET names; sd_notify(3) lists what it may say.
#pragma once

#include <clusterkit/types.hpp>
#include <optional>
#include <string>

#include "runtime/log.hpp"

namespace clusterkit {

class SystemdNotifier {
 public:
  // Takes the variables out of the environment, so that no child speaks for this process. Before other threads
  // use the environment. Without them every message is dropped.
  explicit SystemdNotifier(Log& log);
  ~SystemdNotifier();
  SystemdNotifier(const SystemdNotifier&) = delete;
  SystemdNotifier& operator=(const SystemdNotifier&) = delete;

  bool listens() const { return socket_ >= 0; }
  // So long after the last alive() it takes the process for hung, and ends it.
  std::optional<Duration> watchdog() const { return watchdog_; }

  // What cannot be delivered is logged. [any]
  void ready();
  void reloading();  // until ready()
  void stopping(Duration longest);
  void alive(std::string status);  // a line for people: systemctl status. Never waits

 private:
  void send(const std::string& message, int flags = 0);

  Log& log_;
  int socket_ = -1;
  std::optional<Duration> watchdog_;
};

}  // namespace clusterkit
