// Detects whether files have changed since they were read.
#pragma once

#include <array>
#include <cstdint>

#include "tls/context.hpp"

namespace clusterkit::tls {

// FileStamps is a snapshot of the files' metadata; two snapshots differ if a file has changed. It follows
// symbolic links, because Kubernetes updates files by replacing links.
class FileStamps {
 public:
  explicit FileStamps(const Files& files);
  friend bool operator==(const FileStamps&, const FileStamps&) = default;

 private:
  struct Stamp {
    std::uint64_t device = 0, inode = 0, size = 0;
    std::int64_t seconds = 0, nanoseconds = 0;  // This is the file's ctime.
    friend bool operator==(const Stamp&, const Stamp&) = default;
  };
  static Stamp stampOf(const std::string& file);

  std::array<Stamp, 3> stamps_;
};

}  // namespace clusterkit::tls
