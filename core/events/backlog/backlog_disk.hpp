// The directory of one sink's backlog. The simulation has a second implementation.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace clusterkit {

// All functions block, run on one thread at a time, and throw std::system_error if they fail.
class BacklogDisk {
 public:
  virtual ~BacklogDisk() = default;
  virtual std::map<std::string, std::uint64_t> list() = 0;  // Returns the size of each file.
  virtual std::string read(const std::string& name) = 0;
  // Writes a whole file, which is durable on return. A crash may leave a file with another name.
  virtual void write(const std::string& name, std::string_view bytes) = 0;
  virtual void remove(const std::string& name) = 0;  // A missing file is not an error.
  virtual std::filesystem::space_info space() = 0;
};

// The backlogs of all sinks are in this directory of the data directory.
inline constexpr const char* kBacklogDirectory = "sink-backlog";

// Does no I/O. The first write creates the sink's directory.
std::unique_ptr<BacklogDisk> backlogDirectory(const std::filesystem::path& dataDir, const std::string& sink);

}  // namespace clusterkit
