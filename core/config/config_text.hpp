// Reads a configuration file and converts it to UTF-8, whichever editor has saved it.
#pragma once

#include <filesystem>
#include <string>

namespace clusterkit {

enum class ConfigFormat { Ini, Xml };

// Reads a regular file of at most 1 MiB, and blocks meanwhile. Throws ConfigError, whose message names the
// file as `file`.
std::string readConfigBytes(const std::filesystem::path& path, const std::string& file);

// Decodes `bytes`. A byte-order mark (UTF-8 or UTF-16) decides the encoding, then the declaration of an XML
// file; the default is UTF-8. Throws ConfigError if the result is empty or is not text, and names the line.
std::string configText(const std::string& bytes, ConfigFormat format, const std::string& file);

}  // namespace clusterkit
