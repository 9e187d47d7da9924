// The text of a file that holds a secret. [ctl]
#pragma once

#include <filesystem>
#include <string>

namespace clusterkit {

// As UTF-8 without a byte-order mark and without line breaks at its end. Throws std::invalid_argument with a text that
// names neither the file nor what is in it.
std::string readSecretFile(const std::filesystem::path& path);

}  // namespace clusterkit
