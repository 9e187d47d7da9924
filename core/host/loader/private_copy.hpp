// A copy of a plugin for the loader, which nobody else can change: overwriting the installed file touches no
// running node. [ctl]
#pragma once

#include <cstdint>
#include <filesystem>
#include <span>

#include "host/loader/plugin_catalog.hpp"
#include "os/owned_descriptor.hpp"

namespace clusterkit {

// Makes <folder>/<sha256>/<name>.so, or finds it there. Where the folder's volume is mounted noexec, or others can
// write to it, the copy is in memory: the loadable part of the file, for as long as the process runs.
// `bytes` are those of `file`. Throws PluginRefused with a text that does not name the file.
std::filesystem::path privateCopy(const std::filesystem::path& folder, const PluginFile& file,
                                  std::span<const std::uint8_t> bytes, const PluginTrust& trust);

// The installed file itself, for tools that end soon; a copy in memory where it is on a volume mounted noexec.
std::filesystem::path installedFile(const PluginFile& file, std::span<const std::uint8_t> bytes);

// Of a path that these two have returned, and that this process does not map. A copy in memory ends with the descriptor.
OwnedDescriptor openCopy(const std::filesystem::path& copy);

}  // namespace clusterkit
