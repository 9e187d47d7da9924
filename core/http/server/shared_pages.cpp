#include "http/server/shared_pages.hpp"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

namespace clusterkit::http {
namespace {

// The result is closed if descriptors or memory are short. The body is then sent like any other.
OwnedDescriptor memoryFileWith(const std::string& bytes) {
  OwnedDescriptor file(::memfd_create("clusterkit-response", MFD_CLOEXEC));
  if (file.open() && ::write(file.get(), bytes.data(), bytes.size()) != std::ssize(bytes)) file.close();
  return file;
}

}  // namespace

void SharedPages::note(const Bytes& body) {
  for (Slot& slot : slots_) {
    if (slot.body.lock() != body) continue;
    if (!std::exchange(slot.repeated, true)) slot.file = memoryFileWith(*body);
    return;
  }
  const auto unused =
      std::find_if(slots_.begin(), slots_.end(), [](const Slot& one) { return one.body.expired(); });
  (unused != slots_.end() ? *unused : slots_[replaced_++ % slots_.size()]) = Slot{body};
}

int SharedPages::fileOf(const Bytes& body) const {
  for (const Slot& slot : slots_)
    if (slot.file.open() && slot.body.lock() == body) return slot.file.get();
  return -1;
}

void SharedPages::tidy() {
  for (Slot& slot : slots_)
    if (slot.file.open() && slot.body.expired()) slot = {};
}

}  // namespace clusterkit::http
