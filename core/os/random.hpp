// Random numbers of the system, for ids and secrets. Where everything must be repeatable, EventLoop has others. [any]
#pragma once

#include <sys/random.h>

#include <cerrno>
#include <cstdint>
#include <random>
#include <string>
#include <system_error>

namespace clusterkit {

inline std::uint64_t random64() {
  std::random_device device;
  return std::uint64_t{device()} << 32 | device();
}

// At most 256. Good enough for keys.
inline std::string randomBytes(std::size_t count) {
  std::string bytes(count, '\0');
  if (::getentropy(bytes.data(), bytes.size()) != 0)
    throw std::system_error(errno, std::generic_category(), "getentropy");
  return bytes;
}

}  // namespace clusterkit
