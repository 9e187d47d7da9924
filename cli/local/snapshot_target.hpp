// Where a snapshot is saved to.
#pragma once

#include <filesystem>
#include <iosfwd>
#include <memory>
#include <string_view>

namespace clusterkit::cli {

class SnapshotTarget {
 public:
  virtual ~SnapshotTarget() = default;
  virtual void write(std::string_view piece) = 0;
  virtual void finish() = 0;  // all of it was written and is whole
};

inline constexpr const char* kStandardStream = "-";

// `-`, or another name of the pipe that standard output is.
bool isStandardOutput(const std::filesystem::path& path);

// A file appears whole, or stays as it was; a symbolic link to it stays a link. Anything else, such as a pipe
// or a device, is never replaced and gets the bytes as they come; opening a pipe waits for its reader.
// `output` is where `-` leads. All throw std::system_error with the path and the system's reason.
std::unique_ptr<SnapshotTarget> openSnapshotTarget(const std::filesystem::path& path, std::ostream& output);

}  // namespace clusterkit::cli
