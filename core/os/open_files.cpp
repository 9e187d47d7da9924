#include "os/open_files.hpp"

#include <sys/eventfd.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>

namespace clusterkit {

std::uint64_t allowOpenFiles(std::uint64_t wanted) {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return 0;
  const rlim_t before = limit.rlim_cur;
  limit.rlim_cur = std::max(before, std::min<rlim_t>(wanted, limit.rlim_max));
  return setrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : before;
}

// The reserve grows with the limit, because the leader of a large cluster has several connections to each node.
std::uint64_t reservedDescriptors(std::uint64_t limit) {
  return std::min(limit / 4, std::clamp<std::uint64_t>(limit / 16, 256, 4096));
}

std::uint64_t descriptorCeiling(std::uint64_t limit, DescriptorUse use) {
  const std::uint64_t reserve = reservedDescriptors(limit);
  const std::uint64_t eighths = use == DescriptorUse::Client ? 0 : use == DescriptorUse::Check ? 2 : 3;
  return limit - reserve + reserve * eighths / 8;
}

bool mayKeepDescriptor(int descriptor, DescriptorUse use) {
  rlimit limit{};
  return getrlimit(RLIMIT_NOFILE, &limit) != 0 ||
         static_cast<std::uint64_t>(descriptor) < descriptorCeiling(limit.rlim_cur, use);
}

bool mayOpenDescriptor(DescriptorUse use) {
  const int next = ::eventfd(0, EFD_CLOEXEC);
  if (next < 0) return false;
  ::close(next);
  return mayKeepDescriptor(next, use);
}

}  // namespace clusterkit
