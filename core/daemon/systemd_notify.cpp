#include "daemon/systemd_notify.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <utility>

namespace clusterkit {
namespace {

using std::chrono::microseconds;

std::string takeVariable(const char* name) {
  const char* value = std::getenv(name);
  std::string taken = value != nullptr ? value : "";
  unsetenv(name);
  return taken;
}

// Returns 0 if the text is empty or not a number.
std::int64_t parseNumberOrZero(const std::string& text) {
  std::int64_t number = 0;
  const char* end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, number);
  return error == std::errc() && rest == end ? number : 0;
}

std::string microsecondsOf(Duration duration) {
  return std::to_string(std::chrono::duration_cast<microseconds>(duration).count());
}

// Returns -1, and sets errno, if it fails.
int connectTo(const std::string& name) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (name.size() >= sizeof address.sun_path) return errno = ENAMETOOLONG, -1;
  std::memcpy(address.sun_path, name.data(), name.size());
  if (name.front() == '@') address.sun_path[0] = '\0';  // It is an abstract socket.
  const int socket = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  const auto length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.size());
  if (socket < 0 || ::connect(socket, reinterpret_cast<const sockaddr*>(&address), length) == 0)
    return socket;
  const int reason = errno;
  ::close(socket);
  return errno = reason, -1;
}

}  // namespace

SystemdNotifier::SystemdNotifier(Log& log) : log_(log) {
  const std::string name = takeVariable("NOTIFY_SOCKET");
  const std::int64_t limit = parseNumberOrZero(takeVariable("WATCHDOG_USEC"));
  const std::string process = takeVariable("WATCHDOG_PID");
  if (name.empty()) return;
  socket_ = connectTo(name);
  if (socket_ < 0)
    log_.warn("service_manager_unreachable", {{"notify_socket", name}, {"reason", std::strerror(errno)}});
  // A watchdog that is set for another process was only inherited. Process 1 may be ck-init, the daemon's own
  // parent.
  else if (limit > 0 &&
           (process.empty() || parseNumberOrZero(process) == getpid() || (process == "1" && getppid() == 1)))
    watchdog_ = microseconds(limit);
}

SystemdNotifier::~SystemdNotifier() {
  if (socket_ >= 0) ::close(socket_);
}

void SystemdNotifier::ready() { send("READY=1"); }

void SystemdNotifier::reloading() {
  const Duration now = std::chrono::steady_clock::now().time_since_epoch();
  send("RELOADING=1\nMONOTONIC_USEC=" + microsecondsOf(now));
}

void SystemdNotifier::stopping(Duration longest) {
  send("STOPPING=1\nEXTEND_TIMEOUT_USEC=" + microsecondsOf(longest));
}

void SystemdNotifier::alive(std::string status) {
  // A second line would be a separate message.
  std::replace(status.begin(), status.end(), '\n', ' ');
  send("WATCHDOG=1\nSTATUS=" + status, MSG_DONTWAIT);
}

void SystemdNotifier::send(const std::string& message, int flags) {
  if (socket_ < 0) return;
  if (::send(socket_, message.data(), message.size(), flags | MSG_NOSIGNAL) < 0)
    log_.warn("service_manager_not_told", {{"message", message}, {"reason", std::strerror(errno)}});
}

}  // namespace clusterkit
