#include "tls/client_contexts.hpp"

#include <deque>
#include <mutex>

#include "os/fork.hpp"
#include "tls/file_stamps.hpp"

namespace clusterkit::tls {
namespace {

constexpr std::size_t kKept = 8;

struct Entry {
  Files files;
  FileStamps stamps;
  std::shared_ptr<const Context> context;
};

}  // namespace

std::shared_ptr<const Context> clientContext(const Files& files) {
  const FileStamps stamps(files);  // A disk that hangs here must not block a fork.
  const ForkGuard whileLocked;
  static std::mutex mutex;
  // `mutex` guards the entries, and the newest is first. They are never destroyed, because OpenSSL may have
  // cleaned up by then.
  static auto& entries = *new std::deque<Entry>;
  const std::lock_guard lock(mutex);
  for (const Entry& entry : entries)
    if (entry.files == files && entry.stamps == stamps) return entry.context;
  std::erase_if(entries, [&](const Entry& entry) { return entry.files == files; });
  entries.push_front({files, stamps, Context::forClient(files)});
  if (entries.size() > kKept) entries.pop_back();
  return entries.front().context;
}

}  // namespace clusterkit::tls
