// Reads a file that holds a secret. [ctl]
#pragma once

#include <filesystem>
#include <string>

namespace clusterkit {

// Returns the bytes without a byte-order mark and without trailing line breaks. UTF-16 with a mark becomes
// UTF-8. Throws std::invalid_argument if the file is not a readable regular file, is empty, exceeds 64 KiB,
// is invalid UTF-16 or has a zero byte. The message reveals neither the path nor the content.
std::string readSecretFile(const std::filesystem::path& path);

}  // namespace clusterkit
