#include "events/backlog/backlog_disk.hpp"

#include <cerrno>
#include <fstream>
#include <system_error>

#include "os/durable_files.hpp"
#include "os/replace_file.hpp"

namespace clusterkit {
namespace {

namespace fs = std::filesystem;

class BacklogDirectory final : public BacklogDisk {
 public:
  BacklogDirectory(const fs::path& dataDir, const std::string& sink)
      : dataDir_(dataDir), directory_(dataDir / kBacklogDirectory / sink) {}

  std::map<std::string, std::uint64_t> list() override {
    std::map<std::string, std::uint64_t> files;
    if (!fs::exists(directory_)) return files;
    for (const auto& entry : fs::directory_iterator(directory_))
      if (entry.is_regular_file()) files[entry.path().filename()] = entry.file_size();
    return files;
  }

  std::string read(const std::string& name) override {
    const fs::path path = directory_ / name;
    std::string bytes(fs::file_size(path), '\0');
    std::ifstream in(path, std::ios::binary);
    if (!in) throw std::system_error(errno, std::generic_category(), path.string());
    if (!in.read(bytes.data(), std::ssize(bytes)))
      throw std::system_error(EIO, std::generic_category(), path.string());
    return bytes;
  }

  void write(const std::string& name, std::string_view bytes) override {
    if (fs::create_directories(directory_) || !parentsSynced_)
      for (const fs::path& parent : {directory_.parent_path(), dataDir_})
        if (const int error = trySync(parent))
          throw std::system_error(error, std::generic_category(), parent.string());
    parentsSynced_ = true;
    replaceFile(directory_ / name, bytes);
  }

  void remove(const std::string& name) override { fs::remove(directory_ / name); }
  fs::space_info space() override { return fs::space(dataDir_); }

 private:
  const fs::path dataDir_, directory_;
  bool parentsSynced_ = false;
};

}  // namespace

std::unique_ptr<BacklogDisk> backlogDirectory(const fs::path& dataDir, const std::string& sink) {
  return std::make_unique<BacklogDirectory>(dataDir, sink);
}

}  // namespace clusterkit
