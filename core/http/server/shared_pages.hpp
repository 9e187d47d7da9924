// Sends large bodies that several clients get from files in memory.
#pragma once

#include <array>
#include <cstddef>
#include <memory>
#include <string>

#include "http/common/message.hpp"
#include "os/owned_descriptor.hpp"

namespace clusterkit::http {

// SharedPages keeps up to four such files. With sendfile(), sockets refer to a file's pages, whereas send()
// would copy the body into the kernel for each client. Use it only on its HTTP loop.
class SharedPages {
 public:
  static constexpr std::size_t kMinBytes = 128 * 1024, kMaxBytes = 16 * 1024 * 1024;
  static bool suits(std::size_t bytes) { return bytes >= kMinBytes && bytes <= kMaxBytes; }

  // Records that a response with this body has begun. The second such response creates the file, if the
  // system allows it.
  void note(const Bytes& body);
  // Returns the descriptor of the body's file, or -1 if it has none. It is valid until the next note() or
  // tidy().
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
