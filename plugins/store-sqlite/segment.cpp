#include "segment.hpp"

#include <sys/random.h>

#include <algorithm>
#include <cerrno>
#include <string>

namespace clusterkit::sqlite {

std::shared_ptr<Segment> Segment::make(const std::filesystem::path& path, std::uint64_t bytes) {
  const std::string zeros(std::min<std::uint64_t>((bytes + 4095) / 4096 * 4096, 256 * 1024), '\0');
  auto segment = std::make_shared<Segment>();
  try {
    segment->file = File(path, File::Mode::createOrTruncate);
    for (; segment->size < bytes; segment->size += zeros.size()) segment->file.write(segment->size, zeros);
    segment->file.sync();
    syncFolder(path.parent_path());
  } catch (...) {
    std::error_code ignored;  // A partial file takes scarce space, and would be recreated anyway.
    std::filesystem::remove(path, ignored);
    throw;
  }
  return segment;
}

std::shared_ptr<Segment> Segment::open(const std::filesystem::path& path) {
  auto segment = std::make_shared<Segment>();
  segment->file = File(path, File::Mode::readWrite);
  segment->size = segment->file.size();
  return segment;
}

std::uint64_t drawSalt() {
  std::uint64_t salt = 0;
  while (salt == 0) {
    const int error = ::getrandom(&salt, sizeof salt, 0) < 0 ? errno : 0;
    if (error != 0 && error != EINTR) throw Error(CK_IO, "cannot draw a salt: " + systemReason(error), error);
  }
  return salt;
}

}  // namespace clusterkit::sqlite
