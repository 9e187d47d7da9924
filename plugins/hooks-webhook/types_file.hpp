// Keeps the event types that a receiver handles across restarts. Without them, a node that starts during a
// deployment could not tell it from a receiver that refuses these types on purpose.
#pragma once

#include <clusterkit/sink.hpp>
#include <filesystem>
#include <mutex>
#include <string>

#include "refusal_streak.hpp"

namespace clusterkit::webhook {

// The file is `<data_dir>/sink-types/<sink>`. It has the SHA-256 of the URL, and then one type per line.
// During a backoff, the last line is "(backoff)". The calls block on the disk, and are thread-safe.
class TypesFile {
 public:
  TypesFile(const Setup& setup, const std::string& url);

  // Returns no types if the file cannot be read, or belongs to another URL.
  SavedStreak load();
  // Writes the streak if it has changed. A failure is logged, and retried after a minute.
  void save(const RefusalStreak& streak);

 private:
  const Host host_;
  const std::filesystem::path path_;
  const std::string urlHash_;
  std::mutex mutex_;
  SavedStreak saved_;
  std::uint64_t retryAt_ = 0;
};

}  // namespace clusterkit::webhook
