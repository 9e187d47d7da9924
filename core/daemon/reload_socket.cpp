#include "daemon/reload_socket.hpp"

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <cerrno>
#include <cstdlib>
#include <memory>
#include <system_error>
#include <utility>

#include "base/exit_code.hpp"
#include "base/node_failure.hpp"
#include "base/text.hpp"
#include "options/section.hpp"

namespace clusterkit {
namespace {

constexpr const char* kSocketVariable = "CLUSTERKITD_RELOAD_SOCKET";
constexpr int kWaitingReloads = 16;
constexpr int kExitNotReloaded = 1;
constexpr timeval kMaxReload{60, 0};
constexpr std::size_t kMaxResponse = 16 * 1024;

// `call` is bind or connect. Returns false, and sets errno, if it fails.
bool withAddress(int (*call)(int, const sockaddr*, socklen_t), const OwnedDescriptor& socket,
                 const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path) {
    errno = ENAMETOOLONG;
    return false;
  }
  path.copy(address.sun_path, path.size());
  return socket.open() &&
         call(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
}

OwnedDescriptor unixSocket(int type, int flags) {
  return OwnedDescriptor(::socket(AF_UNIX, type | SOCK_CLOEXEC | flags, 0));
}

// Probes with a datagram socket, so that the probe is no request: a live listener rejects that type with
// another error than ECONNREFUSED.
bool isLeftOver(const std::string& path) {
  struct stat file {};
  return ::lstat(path.c_str(), &file) == 0 && S_ISSOCK(file.st_mode) &&
         !withAddress(::connect, unixSocket(SOCK_DGRAM, 0), path) && errno == ECONNREFUSED;
}

std::string responseTo(const facade::Answer<facade::ReloadView>& response) {
  if (!response) {
    const bool wrong = response.failure().kind == facade::FailureKind::Invalid;
    return std::to_string(wrong ? kExitConfiguration : kExitNotReloaded) + response.failure().message;
  }
  const std::vector<std::string>& problems = response.value().problems;
  return problems.empty() ? "0" : std::to_string(kExitPlugin) + joined(problems);
}

void takeReloads(EventLoop& loop, int listener, const ReloadSocket::Reload& reload) {
  const auto later = [&loop, listener, reload] {
    loop.timerAfter(std::chrono::seconds(1),
                    [&loop, listener, reload] { takeReloads(loop, listener, reload); });
  };
  const bool watched = loop.descriptors()->watch(listener, [&loop, listener, reload, later] {
    const auto client =
        std::make_shared<OwnedDescriptor>(::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC));
    if (client->open()) {
      reload([client](const facade::Answer<facade::ReloadView>& answer) {
        const std::string response = responseTo(answer).substr(0, kMaxResponse);
        // If the client has disconnected, the result is still in the log.
        (void)::send(client->get(), response.data(), response.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
      });
    } else if (errno != EAGAIN) {  // Without a free descriptor, the loop would spin.
      later();
      loop.descriptors()->unwatch(listener);
    }
  });
  if (!watched) later();
}

}  // namespace

ReloadSocket::ReloadSocket() {
  if (const char* path = std::getenv(kSocketVariable)) path_ = path;
  ::unsetenv(kSocketVariable);
  if (path_.empty()) return;
  if (isLeftOver(path_)) ::unlink(path_.c_str());
  listener_ = unixSocket(SOCK_SEQPACKET, SOCK_NONBLOCK);
  if (withAddress(::bind, listener_, path_) && ::chmod(path_.c_str(), 0600) == 0 &&
      ::listen(listener_.get(), kWaitingReloads) == 0)
    return;
  const std::string reason = std::generic_category().message(errno);
  throw ConfigError(std::string(kSocketVariable) + " = " + inQuotes(path_) + ": " + reason +
                    "; allowed: a new file in a directory that this user may write");
}

ReloadSocket::~ReloadSocket() {
  if (listener_.open()) ::unlink(path_.c_str());
}

void ReloadSocket::serve(EventLoop& loop, Reload reload) {
  if (!listener_.open()) return;
  loop.post([&loop, listener = listener_.get(), reload = std::move(reload)] {
    takeReloads(loop, listener, reload);
  });
}

void reloadNodeAt(const std::string& path) {
  const OwnedDescriptor socket = unixSocket(SOCK_SEQPACKET, 0);
  for (const int direction : {SO_SNDTIMEO, SO_RCVTIMEO})
    ::setsockopt(socket.get(), SOL_SOCKET, direction, &kMaxReload, sizeof kMaxReload);
  if (!withAddress(::connect, socket, path)) {
    const std::string reason = std::generic_category().message(errno);
    throw NodeFailure(kExitNotReloaded, "--reload " + inQuotes(path) + ": no node listens there: " + reason);
  }
  std::string response(kMaxResponse, '\0');
  const ssize_t size = ::recv(socket.get(), response.data(), response.size(), 0);
  if (size <= 0)
    throw NodeFailure(kExitNotReloaded,
                      "the node has ended, or has not responded within a minute; see its log");
  response.resize(static_cast<std::size_t>(size));
  if (response != "0") throw NodeFailure(response.front() - '0', "reload: " + oneLine(response.substr(1)));
}

}  // namespace clusterkit
