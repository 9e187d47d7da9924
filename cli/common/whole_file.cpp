#include "cli/common/whole_file.hpp"

#include <fcntl.h>
#include <stdlib.h>

#include <cerrno>
#include <system_error>

#include "os/durable_files.hpp"

namespace fs = std::filesystem;

namespace clusterkit::cli {
namespace {

int orThrow(int descriptor, const fs::path& path) {
  if (descriptor < 0) throw StreamError(errno, std::generic_category(), path);
  return descriptor;
}

}  // namespace

OpenFile::OpenFile(int descriptor, const fs::path& path)
    : descriptor_(orThrow(descriptor, path)), stream_(descriptor, path) {}

WholeFile::WholeFile(fs::path path)
    : path_(std::move(path)),
      partial_(path_.string() + ".partial-XXXXXX"),
      file_(::mkostemp(partial_.data(), O_CLOEXEC), path_) {}

WholeFile::~WholeFile() {
  std::error_code ignored;
  if (!partial_.empty()) fs::remove(partial_, ignored);
}

void WholeFile::finish() {
  stream().flush();
  sync(partial_);
  fs::rename(partial_, path_);
  partial_.clear();
  sync(path_.parent_path());
}

}  // namespace clusterkit::cli
