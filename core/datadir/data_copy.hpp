// A temporary copy of a data directory.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "options/options.hpp"

namespace clusterkit {

// DataCopy is a private directory in which plugins can open a node's data without changing the original. Only
// one thread at a time may use it. Its functions block, and throw std::filesystem::filesystem_error.
class DataCopy {
 public:
  // Paths says what the path options of a plugin refer to.
  enum class Paths {
    // The paths hold a store's data, and are copied completely.
    Data,
    // The paths are copied if they are small. An empty file or directory stands in for a large one.
    Inputs,
  };
  // Returns true for the top-level entries of the data directory that are to be copied.
  using Filter = std::function<bool(const std::string& name)>;

  // Creates an empty directory in `place`. If `place` is the data directory, copies that killed processes
  // have left there are removed first.
  DataCopy(const std::filesystem::path& dataDir, const std::filesystem::path& place);
  // Removes the copy.
  ~DataCopy();
  DataCopy(const DataCopy&) = delete;
  DataCopy& operator=(const DataCopy&) = delete;

  // Copies the entries that plugins keep in the data directory; an empty filter accepts all of them. Symbolic
  // links are replaced by copies of their targets, because a write would otherwise reach the original.
  void fill(const Filter& wanted = {});
  // Rewrites the path options in `section` so that they point into the copy. Paths through which nothing
  // could be written, special files, and programs among the inputs stay as they are. `options` must have been
  // read from `section`.
  void redirect(ConfigSection& section, const CheckedOptions& options, Paths paths);

  // Returns the directory that stands in for the data directory.
  const std::filesystem::path& folder() const { return directory_; }
  // Replaces the paths of the copy in a message with the original paths.
  std::string ofOriginal(std::string text) const;

 private:
  std::filesystem::path standInFor(const std::filesystem::path& path, Paths paths);
  void copy(const std::filesystem::path& from, const std::filesystem::path& to) const;

  std::filesystem::path original_, root_, directory_;
  bool filled_ = false;
  // Each pair is a stand-in directory and its original.
  std::vector<std::pair<std::filesystem::path, std::filesystem::path>> standIns_;
};

}  // namespace clusterkit
