// One file of the log. Its blocks are written once with zeros when it is made and written over from then on,
// because a sync of a file that grows also waits for its inode and its block map.
#pragma once

#include <filesystem>
#include <memory>

#include "file.hpp"
#include "log_frames.hpp"

namespace clusterkit::sqlite {

struct Segment {
  static constexpr std::uint64_t usualSize = 4 << 20;

  // Makes one of so many bytes, or a few more; durable when this returns.
  static std::shared_ptr<Segment> make(const std::filesystem::path& path, std::uint64_t bytes);
  static std::shared_ptr<Segment> open(const std::filesystem::path& path);

  File file;  // not open: there will be one
  std::uint64_t size = 0;
  SegmentUse use;  // the newest
};

// Random, and not 0.
std::uint64_t drawSalt();

}  // namespace clusterkit::sqlite
