#include "os/line_ends.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <string_view>

#include "os/owned_descriptor.hpp"

namespace clusterkit {

bool hasWindowsLineEnds(const std::string& path) {
  const OwnedDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  char bytes[256];  // The kernel reads no more of the line.
  const ssize_t size = file.open() ? ::pread(file.get(), bytes, sizeof bytes, 0) : 0;
  if (size <= 0) return false;
  const std::string_view head(bytes, static_cast<std::size_t>(size));
  return head.starts_with("#!") && head.substr(0, head.find('\n')).ends_with('\r');
}

}  // namespace clusterkit
