// Reads a configuration file into raw sections, strictly: whatever cannot be meant is an error that names
// file and line. The extensions .ini and .xml decide the format; any other file is XML if it starts with "<".
// [ctl]
//
// INI: lines `[section]`, `[sink.audit]`, `key = value`, blank lines, and comments that start with ; or #. A
//   value reaches to the end of its line, blanks around it removed; there are no continued lines. Whether quotes
//   and a comment at its end belong to it depends on the key: `options/written_value.hpp`.
// XML: <clusterkit><node><id>n1</id></node><sink name="audit">...</sink></clusterkit>; no other attributes, no
//   deeper elements, no DTD, no entities but the five of XML itself and character references.
//
// In both a section or key may be there once, keys are lower-case, the text is UTF-8 without control
// characters (converted from other encodings: `config_text.hpp`). The variables in values are left to
// `variables.hpp`.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "options/section.hpp"

namespace clusterkit {

// Throws ConfigError. Sections come in the order of the file.
std::vector<ConfigSection> readConfigFile(const std::filesystem::path& path);

// The two formats, of text in memory; `file` is the name for messages. Without substitution.
std::vector<ConfigSection> parseIni(std::string_view text, const std::string& file);
std::vector<ConfigSection> parseXml(std::string_view text, const std::string& file);

struct ConfigFiles {
  std::vector<ConfigSection> sections;
  std::set<std::string> withSections = {}, empty = {};  // See Settings::filesWithSections.
};

// Reads files and directories in order, and lists the sections of each file separately.
// A directory stands for its *.ini, *.xml and *.conf files, sorted by name, except hidden ones.
// Only a single named file must not be empty. Throws ConfigError.
ConfigFiles readConfigFiles(const std::vector<std::filesystem::path>& paths);

// Adds a section to those of earlier files, and overrides their keys.
void mergeSection(std::vector<ConfigSection>& sections, const ConfigSection& later);

}  // namespace clusterkit
