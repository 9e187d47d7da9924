#include "types_file.hpp"

#include <chrono>
#include <fstream>
#include <utility>

#include "base/sha256.hpp"
#include "base/text.hpp"
#include "os/replace_file.hpp"

namespace clusterkit::webhook {
namespace {

constexpr const char* kBackoffLine = "(backoff)";

}  // namespace

TypesFile::TypesFile(const Setup& setup, const std::string& url)
    : host_(setup.host),
      path_(std::filesystem::path(setup.config.dataDir()) / "sink-types" / setup.config.instance()),
      urlHash_(hexOfBytes(sha256(url))) {}

SavedStreak TypesFile::load() {
  const std::lock_guard lock(mutex_);
  std::ifstream file(path_);
  if (std::string line; std::getline(file, line) && line == urlHash_)
    while (std::getline(file, line)) saved_.handled.insert(line);
  saved_.backsOff = saved_.handled.erase(kBackoffLine) != 0;
  return saved_;
}

void TypesFile::save(const RefusalStreak& streak) {
  constexpr std::chrono::nanoseconds kRetryPause = std::chrono::minutes(1);
  const std::lock_guard lock(mutex_);
  SavedStreak current = streak.toSave();
  if (current == saved_ || host_.now() < retryAt_) return;
  std::string text = urlHash_ + "\n";
  for (const std::string& type : current.handled) text.append(type).append("\n");
  if (current.backsOff) text.append(kBackoffLine).append("\n");
  try {
    std::filesystem::create_directory(path_.parent_path());
    replaceFile(path_, text);
    saved_ = std::move(current);
  } catch (const std::system_error& error) {
    retryAt_ = host_.now() + static_cast<std::uint64_t>(kRetryPause.count());
    host_.log(CK_LOG_WARN, "webhook_types_not_saved", {{"reason", error.what()}});
  }
}

}  // namespace clusterkit::webhook
