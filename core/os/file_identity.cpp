#include "os/file_identity.hpp"

#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

#include <cstdint>
#include <cstring>

namespace clusterkit {

std::string identityOfFile(int descriptor) {
  long buffer = 0;  // The request's number declares a long, but the kernel writes 32 bits.
  struct stat status {};
  if (::ioctl(descriptor, FS_IOC_GETVERSION, &buffer) != 0 || ::fstat(descriptor, &status) != 0) return {};
  std::uint32_t generation = 0;
  std::memcpy(&generation, &buffer, sizeof generation);
  return "inode " + std::to_string(status.st_ino) + " generation " + std::to_string(generation);
}

}  // namespace clusterkit
