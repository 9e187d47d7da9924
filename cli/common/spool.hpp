// Keeps any number of records for a second pass, in a bounded amount of memory.
#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "os/owned_descriptor.hpp"

namespace clusterkit::cli {

// Spool keeps up to 1 MiB in memory, and the rest in a file in TMPDIR. The file has no name, so it disappears
// however the process ends. If it cannot be created or written, Spool warns on standard error, and keeps
// the remaining records in memory.
class Spool {
 public:
  using Record = std::span<const std::string_view>;  // Each field has less than 4 GiB.

  void add(Record record);
  std::size_t size() const { return size_; }
  // Calls `take` with each record in order; its fields are valid during that call. Throws std::system_error
  // if the file cannot be read. Add nothing after the first call.
  void forEach(const std::function<void(Record)>& take) const;

 private:
  void moveToFile();

  std::size_t size_ = 0;
  OwnedDescriptor file_;
  bool hasFileFailed_ = false;
  std::vector<std::size_t> blocks_;  // These are the sizes of the file's parts, which hold whole records.
  std::string newest_;               // These records follow those in the file.
};

}  // namespace clusterkit::cli
