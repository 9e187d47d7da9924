#include "cli/local/snapshot_target.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "cli/common/whole_file.hpp"

namespace fs = std::filesystem;

namespace clusterkit::cli {
namespace {

constexpr int kMaxLinks = 40;  // Linux follows this many links.

class FileTarget final : public SnapshotTarget {
 public:
  explicit FileTarget(const fs::path& path) : file_(path) {}
  void write(std::string_view piece) override { file_.stream() << piece; }
  void finish() override { file_.finish(); }

 private:
  WholeFile file_;
};

class DeviceTarget final : public SnapshotTarget {
 public:
  explicit DeviceTarget(const fs::path& path)
      : path_(path), file_(::open(path.c_str(), O_WRONLY | O_CLOEXEC | O_NOCTTY), path) {}

  void write(std::string_view piece) override { file_.stream() << piece; }
  void finish() override {
    file_.stream().flush();
    // EINVAL comes from a pipe or a terminal, which has nothing to sync.
    if (::fsync(file_.descriptor()) != 0 && errno != EINVAL)
      throw StreamError(errno, std::generic_category(), path_);
  }

 private:
  const fs::path path_;
  OpenFile file_;
};

class OutputTarget final : public SnapshotTarget {
 public:
  explicit OutputTarget(std::ostream& out) : out_(out) {}
  void write(std::string_view piece) override { out_ << piece; }
  void finish() override { out_.flush(); }

 private:
  std::ostream& out_;
};

// Follows symbolic links, even if the final target does not exist yet.
fs::path withoutLinks(fs::path path) {
  for (int links = 0; links < kMaxLinks && fs::is_symlink(fs::symlink_status(path)); ++links)
    path = path.parent_path() / fs::read_symlink(path);
  return path;
}

}  // namespace

bool isStandardOutput(const fs::path& path) {
  if (path == kStandardStream) return true;
  struct stat named {
  }, output{};
  return ::stat(path.c_str(), &named) == 0 && S_ISFIFO(named.st_mode) &&
         ::fstat(STDOUT_FILENO, &output) == 0 && named.st_dev == output.st_dev &&
         named.st_ino == output.st_ino;
}

std::unique_ptr<SnapshotTarget> openSnapshotTarget(const fs::path& path, std::ostream& output) {
  if (isStandardOutput(path)) return std::make_unique<OutputTarget>(output);
  const fs::file_status status = fs::status(path);
  if (fs::is_directory(status)) throw StreamError(EISDIR, std::generic_category(), path);
  if (fs::exists(status) && !fs::is_regular_file(status)) return std::make_unique<DeviceTarget>(path);
  return std::make_unique<FileTarget>(withoutLinks(path));
}

}  // namespace clusterkit::cli
