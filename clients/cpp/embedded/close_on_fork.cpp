#include "clients/cpp/embedded/close_on_fork.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>

#include <algorithm>
#include <charconv>
#include <climits>
#include <mutex>
#include <string_view>
#include <utility>

#include "os/fork.hpp"

namespace clusterkit {
namespace {

// The list changes only under this mutex and a ForkGuard, so a child can read it without a lock.
std::mutex closeOnForkMutex;
CloseOnFork* firstToClose = nullptr;

std::string_view hostBytes(const net::SocketAddress& address) {
  const auto bytesOf = [](const auto& host) {
    return std::string_view(reinterpret_cast<const char*>(&host), sizeof host);
  };
  return address.family() == AF_INET6
             ? bytesOf(reinterpret_cast<const sockaddr_in6*>(address.data())->sin6_addr)
             : bytesOf(reinterpret_cast<const sockaddr_in*>(address.data())->sin_addr);
}

// Calls `visit` with each open descriptor and the target of its link. It allocates no memory.
template <class Visit>
void forEachDescriptor(Visit visit) {
  const OwnedDescriptor directory(::open("/proc/self/fd", O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  alignas(dirent64) char entries[4096];
  char target[PATH_MAX];
  for (ssize_t size = 0; (size = ::getdents64(directory.get(), entries, sizeof entries)) > 0;) {
    for (ssize_t at = 0; at < size;) {
      const auto* entry = reinterpret_cast<const dirent64*>(entries + at);
      at += entry->d_reclen;
      const std::string_view number = entry->d_name;
      const ssize_t length = ::readlinkat(directory.get(), entry->d_name, target, sizeof target);
      int descriptor = -1;
      if (length > 0 && std::from_chars(number.begin(), number.end(), descriptor).ec == std::errc())
        visit(descriptor, std::string_view(target, static_cast<std::size_t>(length)));
    }
  }
}

}  // namespace

CloseOnFork::CloseOnFork(std::vector<Port> ports, const std::filesystem::path& dataDir)
    : ports_(std::move(ports)), dataDir_(std::filesystem::weakly_canonical(dataDir)) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  ::pthread_once(&once, [] { ::pthread_atfork(nullptr, nullptr, closeInChild); });
  const ForkGuard noFork;
  const std::lock_guard lock(closeOnForkMutex);
  next_ = std::exchange(firstToClose, this);
}

CloseOnFork::~CloseOnFork() {
  const ForkGuard noFork;
  const std::lock_guard lock(closeOnForkMutex);
  CloseOnFork** link = &firstToClose;
  while (*link != nullptr && *link != this) link = &(*link)->next_;
  if (*link == this) *link = next_;
}

// The list is emptied, because the child may use the same ports later, and then fork again.
void CloseOnFork::closeInChild() {
  const CloseOnFork* const first = std::exchange(firstToClose, nullptr);
  if (first == nullptr) return;
  const OwnedDescriptor null(::open("/dev/null", O_RDWR | O_CLOEXEC));
  forEachDescriptor([&](int descriptor, std::string_view target) {
    for (const CloseOnFork* node = first; node != nullptr; node = node->next_)
      if (target.starts_with("socket:") ? node->coversSocket(descriptor) : node->coversFile(target))
        ::dup3(null.get(), descriptor, O_CLOEXEC);
  });
}

bool CloseOnFork::coversSocket(int descriptor) const {
  sockaddr_storage bound{};
  int type = 0;
  socklen_t size = sizeof bound, typeSize = sizeof type;
  if (::getsockname(descriptor, reinterpret_cast<sockaddr*>(&bound), &size) != 0 ||
      ::getsockopt(descriptor, SOL_SOCKET, SO_TYPE, &type, &typeSize) != 0)
    return false;
  const net::SocketAddress local(reinterpret_cast<const sockaddr*>(&bound), size);
  return std::ranges::any_of(ports_, [&](const Port& port) {
    const std::string_view host = hostBytes(port.address);
    const bool isWildcard = host.find_first_not_of('\0') == std::string_view::npos;
    return type == port.type && local.family() == port.address.family() &&
           local.port() == port.address.port() && (isWildcard || host == hostBytes(local));
  });
}

// The program may keep files of its own elsewhere in the data directory.
bool CloseOnFork::coversFile(std::string_view path) const {
  if (!path.starts_with(dataDir_)) return false;
  path.remove_prefix(dataDir_.size());
  const std::string_view top = path.substr(0, path.find('/', 1));
  return top.empty() || top == "/store" || (top.starts_with("/store-") && top.ends_with(".data"));
}

}  // namespace clusterkit
