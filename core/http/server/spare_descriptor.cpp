#include "http/server/spare_descriptor.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <utility>

namespace clusterkit::http {

SpareDescriptor::~SpareDescriptor() { release(); }

void SpareDescriptor::take() {
  if (fd_ < 0) fd_ = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
}

void SpareDescriptor::release() {
  if (fd_ >= 0) ::close(std::exchange(fd_, -1));
}

bool SpareDescriptor::turnAway(Poco::Net::ServerSocket& listener) {
  take();
  if (fd_ < 0) return false;
  release();
  const bool accepted = listener.acceptConnection().impl()->initialized();
  take();
  return accepted;
}

}  // namespace clusterkit::http
