// What makes files and folders survive a power loss. Blocking. All throw, with the path and the system's
// reason.
#pragma once

#include <filesystem>

namespace clusterkit {

// On disk when these return: a file, or the names in a folder; a folder with everything in it.
void sync(const std::filesystem::path& path);
void syncAll(const std::filesystem::path& folder);
// sync() for callers with errors of their own: returns an errno, or 0, and does not throw.
[[nodiscard]] int trySync(const std::filesystem::path& path);

// Two folders beside each other change their names in one step, on disk when this returns. Where the file
// system cannot (some network ones), in three: a crash between them leaves the first under `second`.old.
void exchange(const std::filesystem::path& first, const std::filesystem::path& second);
// Undoes a change in three steps that was cut short in the middle, when `first` is missing.
void undoExchange(const std::filesystem::path& first);

}  // namespace clusterkit
