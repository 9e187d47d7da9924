#include "os/replace_file.hpp"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "os/durable_files.hpp"

namespace clusterkit {
namespace {

using ReplaceStep = ReplaceError::Step;

// Throws with the current errno unless the system call has succeeded.
void checkStep(bool succeeded, ReplaceStep step, const std::string& draft) {
  const int error = errno;
  if (!succeeded) throw ReplaceError(step, draft, error);
}

// O_EXCL ensures that the draft is a new file, with neither the mode nor the link target of a leftover.
int createDraft(std::string& draft, const ReplaceOptions& options) {
  if (options.uniqueDraft) return ::mkostemp(draft.data(), O_CLOEXEC);
  if (::unlink(draft.c_str()) != 0 && errno != ENOENT) return -1;
  return ::open(draft.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, options.mode);
}

}  // namespace

ReplaceError::ReplaceError(Step step, const std::filesystem::path& path, int error)
    : std::system_error(error, std::generic_category(),
                        path.string() + (isSync(step) ? " cannot be synced" : " cannot be written")),
      step_(step),
      path_(path) {}

FileReplacement::FileReplacement(std::filesystem::path path, const ReplaceOptions& options)
    : path_(std::move(path)),
      sync_(options.sync),
      draft_(path_.string() + (options.uniqueDraft ? ".partial-XXXXXX" : ".new")),
      descriptor_(createDraft(draft_, options)) {
  checkStep(descriptor_.open(), ReplaceStep::Create, draft_);
  try {
    if (const auto& owner = options.owner)
      checkStep(::fchown(descriptor(), owner->user, owner->group) == 0, ReplaceStep::Create, draft_);
    if (const auto& mode = options.exactMode)
      checkStep(::fchmod(descriptor(), *mode) == 0, ReplaceStep::Create, draft_);
  } catch (const ReplaceError&) {
    discard();
    throw;
  }
}

void FileReplacement::write(std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(descriptor(), bytes.data(), bytes.size());
    checkStep(written >= 0 || errno == EINTR, ReplaceStep::Write, draft_);
    if (written > 0) bytes.remove_prefix(static_cast<std::size_t>(written));
  }
}

void FileReplacement::commit() {
  if (sync_) checkStep(::fsync(descriptor()) == 0, ReplaceStep::Sync, draft_);
  // A network file system may report a failed write only here.
  checkStep(::close(descriptor_.release()) == 0, ReplaceStep::Write, draft_);
  std::filesystem::rename(draft_, path_);
  draft_.clear();
  if (!sync_) return;
  const std::filesystem::path directory = path_.has_parent_path() ? path_.parent_path() : ".";
  if (const int error = trySync(directory); error != 0)
    throw ReplaceError(ReplaceStep::SyncDirectory, directory, error);
}

// A failure is ignored: the caller gets the error that has ended the replacement, and nobody reads a draft.
void FileReplacement::discard() noexcept {
  if (!draft_.empty()) ::unlink(draft_.c_str());
}

void replaceFile(const std::filesystem::path& path, std::string_view content, const ReplaceOptions& options) {
  FileReplacement replacement(path, options);
  replacement.write(content);
  replacement.commit();
}

}  // namespace clusterkit
