// Recognizes a script that was saved with Windows line ends. The kernel takes the carriage return for a part
// of the `#!` line, so the script fails with a misleading error such as "No such file or directory".
#pragma once

#include <string>

namespace clusterkit {

inline constexpr const char* kWindowsLineEnds =
    "the script has Windows line ends (CRLF); convert it with dos2unix";

// Returns true if the file begins with a `#!` line that ends in CRLF, and false if it cannot be read. It
// blocks on the disk, and any thread may call it.
bool hasWindowsLineEnds(const std::string& path);

}  // namespace clusterkit
