// One file of the log. It is filled with zeros when it is created, and only overwritten afterwards, because a
// sync of a growing file also waits for its inode and its block map.
#pragma once

#include <filesystem>
#include <memory>

#include "file.hpp"
#include "log_frames.hpp"

namespace clusterkit::sqlite {

struct Segment {
  static constexpr std::uint64_t usualSize = 4 << 20;

  // Creates a durable file of at least `bytes` bytes. Throws Error on failure, and then removes the file.
  static std::shared_ptr<Segment> make(const std::filesystem::path& path, std::uint64_t bytes);
  static std::shared_ptr<Segment> open(const std::filesystem::path& path);

  File file;  // Not open while the segment is still waiting for its file.
  std::uint64_t size = 0;
  SegmentUse use;  // The most recent use.
};

// Returns a random number other than 0. Throws Error(CK_IO) if the system provides none.
std::uint64_t drawSalt();

}  // namespace clusterkit::sqlite
