// The destination of `snapshot save`.
#pragma once

#include <filesystem>
#include <iosfwd>
#include <memory>
#include <string_view>

namespace clusterkit::cli {

// All calls block, and throw std::system_error with the path and the system's reason.
class SnapshotTarget {
 public:
  virtual ~SnapshotTarget() = default;
  virtual void write(std::string_view piece) = 0;
  virtual void finish() = 0;  // Completes the output. Call it only once the whole snapshot was written.
};

inline constexpr const char* kStandardStream = "-";

// Returns whether the path is `-`, or another name of the pipe on standard output.
bool isStandardOutput(const std::filesystem::path& path);

// Opens the destination. A regular file is replaced atomically by finish(), and a symbolic link to it stays a
// link. Anything else, such as a pipe or a device, is never replaced and gets the bytes as they come; opening
// a pipe waits for its reader. `-` leads to `output`, which must outlive the result. Throws
// std::system_error.
std::unique_ptr<SnapshotTarget> openSnapshotTarget(const std::filesystem::path& path, std::ostream& output);

}  // namespace clusterkit::cli
