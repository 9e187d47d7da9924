// Gives the dynamic loader a copy of a plugin that no other user can change, so that overwriting the
// installed file does not affect a running node. These functions block on the disk. [ctl]
#pragma once

#include <cstdint>
#include <filesystem>
#include <span>

#include "host/loader/plugin_catalog.hpp"
#include "os/owned_descriptor.hpp"

namespace clusterkit {

// Creates <folder>/<sha256>/<name>.so, or reuses it if its content matches, and returns the path. `bytes`
// must be the content of `file`. If the parent of `directory` is mounted noexec or is writable by others, the
// loadable part of the file is copied into memory instead, and stays there until the process ends. Throws
// PluginRefused with a message that does not name the file.
std::filesystem::path privateCopy(const std::filesystem::path& directory, const PluginFile& file,
                                  std::span<const std::uint8_t> bytes, const PluginTrust& trust);

// Returns the path of the installed file itself, for short-lived tools. If its volume is mounted noexec,
// returns the path of a copy in memory. Throws PluginRefused if that copy cannot be made.
std::filesystem::path installedFile(const PluginFile& file, std::span<const std::uint8_t> bytes);

// Opens a path that privateCopy() or installedFile() has returned, and that this process does not map. For a
// copy in memory, the result takes over the only descriptor, so closing it frees the copy. Throws
// PluginRefused if the file cannot be opened.
OwnedDescriptor openCopy(const std::filesystem::path& copy);

}  // namespace clusterkit
