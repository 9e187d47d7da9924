// A file that appears whole, or stays as it was, whatever happens while it is written. Blocking.
#pragma once

#include <filesystem>
#include <ostream>

#include "cli/output/descriptor_stream.hpp"
#include "os/owned_descriptor.hpp"
#include "os/replace_file.hpp"

namespace clusterkit::cli {

// An open descriptor with its stream. All throw std::system_error with the path and the system's reason.
class OpenFile {
 public:
  OpenFile(int descriptor, const std::filesystem::path& path);  // negative: errno says why

  int descriptor() const { return descriptor_.get(); }
  std::ostream& stream() { return stream_; }

 private:
  const OwnedDescriptor descriptor_;
  DescriptorStream stream_;  // ends first, and writes what it has left
};

// Written beside `path`, under a name that nobody else writes to, and then put in its place. Only the owner may read it.
class WholeFile {
 public:
  explicit WholeFile(const std::filesystem::path& path);

  std::ostream& stream() { return stream_; }
  void finish();  // it is on disk, in its place

 private:
  FileReplacement replacement_;
  DescriptorStream stream_;
};

}  // namespace clusterkit::cli
