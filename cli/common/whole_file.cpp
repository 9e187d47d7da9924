#include "cli/common/whole_file.hpp"

#include <cerrno>
#include <system_error>

namespace fs = std::filesystem;

namespace clusterkit::cli {
namespace {

int orThrow(int descriptor, const fs::path& path) {
  if (descriptor < 0) throw StreamError(errno, std::generic_category(), path);
  return descriptor;
}

// The error names the file that the user asked for, and not the draft.
FileReplacement beginReplacement(const fs::path& path) try {
  return FileReplacement(path, {.uniqueDraft = true});
} catch (const ReplaceError& error) {
  throw StreamError(error.code(), path);
}

}  // namespace

OpenFile::OpenFile(int descriptor, const fs::path& path)
    : descriptor_(orThrow(descriptor, path)), stream_(descriptor, path) {}

WholeFile::WholeFile(const fs::path& path)
    : replacement_(beginReplacement(path)), stream_(replacement_.descriptor(), path) {}

void WholeFile::finish() {
  stream_.flush();
  replacement_.commit();
}

}  // namespace clusterkit::cli
