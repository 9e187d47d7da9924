// Replaces a file in one step: a reader sees the old content or the new one, never a part. All calls block.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>

#include "os/owned_descriptor.hpp"

namespace clusterkit {

struct FileOwner {
  uid_t user;
  gid_t group;
};

struct ReplaceOptions {
  // The mode at creation, less the umask. It does not apply with `uniqueDraft`, where the mode is 0600.
  mode_t mode = 0600;
  // If set, the file gets exactly this mode, whatever `mode` and the umask are.
  std::optional<mode_t> exactMode{};
  // If unset, the file belongs to the user of this process.
  std::optional<FileOwner> owner{};
  // Whether content and name are on disk when commit() returns. Otherwise a power loss can leave a part.
  bool sync = true;
  // Names the draft PATH.partial-XXXXXX, so that several writers can work at once. Otherwise the draft is
  // PATH.new, and a file of that name is taken for the leftover of a crash and removed.
  bool uniqueDraft = false;
};

// A failed step of a replacement. what() is "PATH cannot be written: REASON", or "... synced: REASON".
class ReplaceError : public std::system_error {
 public:
  // Create includes setting the owner and the mode. After SyncDirectory, the new file is already in place.
  enum class Step : std::uint8_t { Create, Write, Sync, SyncDirectory };

  ReplaceError(Step step, const std::filesystem::path& path, int error);

  Step step() const { return step_; }
  bool isSync() const { return isSync(step_); }
  // Returns the path of the draft, or of the directory for SyncDirectory.
  const std::filesystem::path& path() const { return path_; }

 private:
  static bool isSync(Step step) { return step == Step::Sync || step == Step::SyncDirectory; }

  Step step_;
  std::filesystem::path path_;
};

// FileReplacement writes a draft beside a file, and then renames the draft to the file's name. The file need
// not exist. Without a commit(), the destructor removes the draft and the file stays as it was.
class FileReplacement {
 public:
  // Creates the empty draft. Throws ReplaceError.
  explicit FileReplacement(std::filesystem::path path, const ReplaceOptions& options = {});
  FileReplacement(const FileReplacement&) = delete;
  FileReplacement& operator=(const FileReplacement&) = delete;
  ~FileReplacement() { discard(); }

  // Returns the draft's descriptor, for a caller that writes by itself. commit() closes it.
  int descriptor() const { return descriptor_.get(); }

  // Appends to the draft, without a buffer. Throws ReplaceError.
  void write(std::string_view bytes);

  // Puts the draft in the file's place; call it once. Throws std::filesystem::filesystem_error if the rename
  // fails, and ReplaceError for the other steps.
  void commit();

 private:
  void discard() noexcept;

  const std::filesystem::path path_;
  const bool sync_;
  std::string draft_;  // The draft's path is empty once the draft has been renamed.
  OwnedDescriptor descriptor_;
};

// Replaces the file at `path` with one that holds `content`. Throws as FileReplacement does.
void replaceFile(const std::filesystem::path& path, std::string_view content,
                 const ReplaceOptions& options = {});

}  // namespace clusterkit
