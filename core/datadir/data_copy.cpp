#include "datadir/data_copy.hpp"

#include <signal.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <set>

namespace fs = std::filesystem;

namespace clusterkit {
namespace {

constexpr std::string_view kPrefix = "check-";  // then the process that made it

// Files of the host itself, which no plugin reads.
const std::set<std::string> kOfTheHost = {"plugins", "dead-letters"};

bool isCopy(const fs::path& entry) { return entry.filename().string().starts_with(kPrefix); }

bool makerRuns(const fs::path& copy) {
  const std::string name = copy.filename().string();
  pid_t maker = 0;
  std::from_chars(name.data() + kPrefix.size(), name.data() + name.size(), maker);
  return maker <= 0 || ::kill(maker, 0) == 0 || errno != ESRCH;
}

// Of a check that was killed.
void removeAbandoned(const fs::path& dataDir) {
  for (const fs::directory_entry& entry : fs::directory_iterator(dataDir))
    if (isCopy(entry) && !makerRuns(entry)) fs::remove_all(entry);
}

}  // namespace

DataCopy::DataCopy(const fs::path& dataDir) : original_(dataDir) {
  const bool there = fs::is_directory(dataDir);
  if (there) removeAbandoned(dataDir);
  folder_ =
      (there ? dataDir : fs::temp_directory_path()) / (std::string(kPrefix) + std::to_string(::getpid()));
  fs::remove_all(folder_);
  fs::create_directory(folder_);
  fs::permissions(folder_, fs::perms::owner_all);
  if (!there) return;
  try {
    for (const fs::directory_entry& entry : fs::directory_iterator(dataDir))
      if (!isCopy(entry) && !kOfTheHost.contains(entry.path().filename().string()))
        fs::copy(entry.path(), folder_ / entry.path().filename(),
                 fs::copy_options::recursive | fs::copy_options::copy_symlinks);
  } catch (...) {
    std::error_code ignored;
    fs::remove_all(folder_, ignored);
    throw;
  }
}

DataCopy::~DataCopy() {
  std::error_code ignored;
  fs::remove_all(folder_, ignored);
}

std::string DataCopy::ofOriginal(std::string text) const {
  const std::string copy = folder_.string(), original = original_.string();
  for (std::size_t at = text.find(copy); at != std::string::npos; at = text.find(copy, at + original.size()))
    text.replace(at, copy.size(), original);
  return text;
}

}  // namespace clusterkit
