// Appends whole lines to a file. A partial line that a full disk or a crash has left is cut off.
#pragma once

#include <sys/types.h>

#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::file {

// For one thread at a time; its calls block. The first append() opens the file and locks it with flock().
class LineFile {
 public:
  enum class Sync : bool { No, Yes };

  // `mode` has the permissions for a file that this object creates.
  LineFile(std::string path, mode_t mode, Sync sync) : path_(std::move(path)), mode_(mode), sync_(sync) {}
  ~LineFile() { close(); }
  LineFile(const LineFile&) = delete;
  LineFile& operator=(const LineFile&) = delete;

  // Throws std::runtime_error if the path is not a writable regular file and none can be created there. It
  // creates and changes nothing.
  void check() const;
  // Appends whole lines. With Sync::Yes the file is durable on return. Throws std::system_error on
  // failure, and then removes what it has written. If the file was moved away, for example by logrotate, the
  // lines go to a new file.
  void append(std::string_view lines);
  // Returns up to `count` lines from the last `bytes` of the file. Throws std::system_error.
  std::vector<std::string> lastLines(std::size_t count, std::size_t bytes);

 private:
  void open();
  void close() noexcept;
  bool isMoved() const;
  void cutTornLine() const;
  void write(std::string_view text) const;

  const std::string path_;
  const mode_t mode_;
  const Sync sync_;
  int fd_ = -1;
};

}  // namespace clusterkit::file
