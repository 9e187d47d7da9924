// A copy of a data folder, for whoever wants to know what a start would find without a trace of it. [ctl]
#pragma once

#include <filesystem>
#include <string>

namespace clusterkit {

class DataCopy {
 public:
  // What the plugins keep there; beside it where there is one, else an empty folder among the temporary files.
  // Throws std::filesystem::filesystem_error.
  explicit DataCopy(const std::filesystem::path& dataDir);
  ~DataCopy();  // removes it
  DataCopy(const DataCopy&) = delete;
  DataCopy& operator=(const DataCopy&) = delete;

  const std::filesystem::path& folder() const { return folder_; }
  // What was said of the copy, as said of the original.
  std::string ofOriginal(std::string text) const;

 private:
  std::filesystem::path original_, folder_;
};

}  // namespace clusterkit
