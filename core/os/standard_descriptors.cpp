#include "os/standard_descriptors.hpp"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <climits>

#include <initializer_list>

namespace clusterkit {

// A new descriptor gets the lowest free number. It is opened for the wrong direction, so every use of it
// fails.
void reserveStandardDescriptors() {
  for (const int number : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    if (::fcntl(number, F_GETFD) < 0) ::open("/dev/null", number == STDIN_FILENO ? O_WRONLY : O_RDONLY);
}

// A pipe that polls as writable takes PIPE_BUF bytes without blocking.
void writeFatalMessage(std::string_view text) {
  constexpr int kTimeoutMs = 1000;
  pollfd output{STDERR_FILENO, POLLOUT, 0};
  while (!text.empty() && ::poll(&output, 1, kTimeoutMs) != 0) {
    const ssize_t written = ::write(STDERR_FILENO, text.data(), std::min<std::size_t>(text.size(), PIPE_BUF));
    if (written <= 0) return;
    text.remove_prefix(static_cast<std::size_t>(written));
  }
}

}  // namespace clusterkit
