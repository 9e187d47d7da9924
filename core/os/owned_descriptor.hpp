// A file descriptor that is closed with its owner.
#pragma once

#include <unistd.h>

#include <utility>

namespace clusterkit {

class OwnedDescriptor {
 public:
  OwnedDescriptor() = default;
  explicit OwnedDescriptor(int descriptor) : descriptor_(descriptor) {}  // A negative number means none.
  OwnedDescriptor(OwnedDescriptor&& other) noexcept : descriptor_(other.release()) {}
  OwnedDescriptor& operator=(OwnedDescriptor&& other) noexcept {
    const OwnedDescriptor before(std::exchange(descriptor_, other.release()));
    return *this;
  }
  ~OwnedDescriptor() { close(); }

  int get() const { return descriptor_; }
  bool open() const { return descriptor_ >= 0; }
  int release() { return std::exchange(descriptor_, -1); }  // The caller must close the result.
  // The call is not repeated after EINTR: on Linux, the number is free by then and may have been reused.
  void close() {
    if (open()) ::close(release());
  }

 private:
  int descriptor_ = -1;
};

}  // namespace clusterkit
