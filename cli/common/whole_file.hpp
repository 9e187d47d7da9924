// A file that appears whole, or stays as it was, whatever happens while it is written. Blocking.
#pragma once

#include <filesystem>
#include <ostream>
#include <string>

#include "cli/output/descriptor_stream.hpp"
#include "os/owned_descriptor.hpp"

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
  explicit WholeFile(std::filesystem::path path);
  ~WholeFile();
  WholeFile(const WholeFile&) = delete;
  WholeFile& operator=(const WholeFile&) = delete;

  std::ostream& stream() { return file_.stream(); }
  void finish();  // it is on disk, in its place

 private:
  const std::filesystem::path path_;
  std::string partial_;  // empty once it has taken its place
  OpenFile file_;
};

}  // namespace clusterkit::cli
