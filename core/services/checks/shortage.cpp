#include "services/checks/shortage.hpp"

#include <sys/eventfd.h>

#include <cerrno>

#include "os/owned_descriptor.hpp"

namespace clusterkit {

// ENOSPC is epoll's limit of watches, and EAGAIN the limit of threads and processes.
bool isShortage(int error) {
  return error == EMFILE || error == ENFILE || error == ENOMEM || error == ENOBUFS || error == ENOSPC ||
         error == EAGAIN;
}

bool lacksDescriptors() { return !OwnedDescriptor(::eventfd(0, EFD_CLOEXEC)).open(); }

}  // namespace clusterkit
