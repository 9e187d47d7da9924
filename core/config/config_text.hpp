// The bytes of a configuration file as text in UTF-8, whatever editor has saved them. [ctl]
#pragma once

#include <filesystem>
#include <string>

namespace clusterkit {

enum class ConfigFormat { Ini, Xml };

// At most 1 MiB. Throws ConfigError with `file`, the name for messages.
std::string readConfigBytes(const std::filesystem::path& path, const std::string& file);

// A byte-order mark decides (UTF-8, UTF-16), then the encoding that XML declares, else it is UTF-8. Throws
// ConfigError: what is no text, with its line.
std::string configText(const std::string& bytes, ConfigFormat format, const std::string& file);

}  // namespace clusterkit
