// Large bodies that several clients get, as files in memory. Sockets refer to the pages of a file, while send() would
// copy the body into the kernel for each client. HTTP loop only.
#pragma once

#include <array>
#include <cstddef>
#include <memory>
#include <string>

#include "http/common/message.hpp"
#include "os/owned_descriptor.hpp"

namespace clusterkit::http {

class SharedPages {
 public:
  static constexpr std::size_t kMinBytes = 128 * 1024, kMaxBytes = 16 * 1024 * 1024;
  static bool suits(std::size_t bytes) { return bytes >= kMinBytes && bytes <= kMaxBytes; }

  // A response with this body has begun. The second one makes the file, if the system allows that.
  void note(const Bytes& body);
  // Negative: the body has no file. Valid until the next call of another function.
  int fileOf(const Bytes& body) const;
  // Closes the files of bodies that are gone.
  void tidy();

 private:
  struct Slot {
    std::weak_ptr<const std::string> body;
    bool repeated = false;
    OwnedDescriptor file = {};
  };
  std::array<Slot, 4> slots_;
  std::size_t replaced_ = 0;
};

}  // namespace clusterkit::http
