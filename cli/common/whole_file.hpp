// Output files as streams. All calls block, and throw std::system_error with the path and the system's
// reason.
#pragma once

#include <filesystem>
#include <ostream>

#include "cli/output/descriptor_stream.hpp"
#include "os/owned_descriptor.hpp"
#include "os/replace_file.hpp"

namespace clusterkit::cli {

// OpenFile owns a descriptor, and a stream on it.
class OpenFile {
 public:
  // Takes the result of open(). If it is negative, throws with errno.
  OpenFile(int descriptor, const std::filesystem::path& path);

  int descriptor() const { return descriptor_.get(); }
  std::ostream& stream() { return stream_; }

 private:
  const OwnedDescriptor descriptor_;
  DescriptorStream stream_;  // It is destroyed first, and writes what it has left.
};

// WholeFile writes a uniquely named draft beside `path`, which only the owner may read. The file at `path`
// stays as it was until finish(), whatever happens.
class WholeFile {
 public:
  explicit WholeFile(const std::filesystem::path& path);

  std::ostream& stream() { return stream_; }
  void finish();  // Puts the draft in the file's place, durably. Write nothing afterwards.

 private:
  FileReplacement replacement_;
  DescriptorStream stream_;
};

}  // namespace clusterkit::cli
