// A private folder in which plugins can open a node's data without a trace in the original. [ctl]
// All throw std::filesystem::filesystem_error.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "options/options.hpp"

namespace clusterkit {

class DataCopy {
 public:
  // What the paths in a plugin's options lead to.
  enum class Paths {
    Data,    // a store's: copied whole
    Inputs,  // copied when small; an empty file or folder stands in for a large one
  };
  using Filter = std::function<bool(const std::string& name)>;

  // An empty folder in `place`, which may be the data folder.
  DataCopy(const std::filesystem::path& dataDir, const std::filesystem::path& place);
  ~DataCopy();  // removes it
  DataCopy(const DataCopy&) = delete;
  DataCopy& operator=(const DataCopy&) = delete;

  // Copies what plugins keep in the data folder. What a link leads to is copied too, or a write would follow the link.
  void fill(const Filter& wanted = {});
  // Makes each path in these options lead into the copy, unless nothing could be written there. `options` are of `section`.
  void redirect(ConfigSection& section, const CheckedOptions& options, Paths paths);

  const std::filesystem::path& folder() const { return folder_; }  // in the place of the data folder
  // What was said of the copy, as said of the original.
  std::string ofOriginal(std::string text) const;

 private:
  std::filesystem::path standInFor(const std::filesystem::path& path, Paths paths);
  void copy(const std::filesystem::path& from, const std::filesystem::path& to) const;

  std::filesystem::path original_, root_, folder_;
  bool filled_ = false;
  std::vector<std::pair<std::filesystem::path, std::filesystem::path>> standIns_;  // and their originals
};

}  // namespace clusterkit
