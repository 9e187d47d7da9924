#include "config/config_file.hpp"

#include <algorithm>

#include "base/blanks.hpp"
#include "base/text.hpp"
#include "config/config_text.hpp"

namespace clusterkit {

namespace fs = std::filesystem;

namespace {

ConfigFormat formatOfFile(const fs::path& path, const std::string& bytes) {
  const std::string extension = lowered(path.extension().string());
  // This skips white space, byte order marks and the zero bytes of UTF-16.
  const auto first = std::ranges::find_if(bytes, [](unsigned char c) { return c > ' ' && c < 0x80; });
  const bool xml = extension == ".xml" || (extension != ".ini" && first != bytes.end() && *first == '<');
  return xml ? ConfigFormat::Xml : ConfigFormat::Ini;
}

std::vector<ConfigSection> parseConfigFile(const fs::path& path, const std::string& bytes) {
  const std::string file = oneLine(path.string());
  const ConfigFormat format = formatOfFile(path, bytes);
  const std::string text = configText(bytes, format, file);
  auto sections = format == ConfigFormat::Ini ? parseIni(text, file) : parseXml(text, file);
  const std::string directory = fs::absolute(path).lexically_normal().parent_path().string();
  for (auto& section : sections)
    for (auto& [key, value] : section.values) value.directory = directory;
  return sections;
}

bool hasOnlyComments(std::string bytes) {
  std::ranges::replace(bytes, '\r', '\n');
  return std::ranges::all_of(splitWithoutBlanks(bytes, '\n'), [](const std::string& line) {
    return line.empty() || line.front() == '#' || line.front() == ';';
  });
}

std::vector<fs::path> configFilesAt(const fs::path& path) {
  std::error_code error;
  if (!fs::is_directory(path, error)) return {path};
  std::vector<fs::path> files;
  for (fs::directory_iterator at(path, error), end; !error && at != end; at.increment(error)) {
    const std::string name = lowered(at->path().filename().string());
    if (!name.starts_with('.') &&
        (name.ends_with(".ini") || name.ends_with(".xml") || name.ends_with(".conf")))
      files.push_back(at->path());
  }
  if (error) throw ConfigError(oneLine(path.string()) + ": cannot be read: " + error.message());
  std::ranges::sort(files);
  return files;
}

}  // namespace

void mergeSection(std::vector<ConfigSection>& sections, const ConfigSection& later) {
  const auto earlier = std::ranges::find_if(sections, [&later](const ConfigSection& section) {
    return section.kind == later.kind && section.instance == later.instance;
  });
  if (earlier == sections.end()) return sections.push_back(later);
  for (const auto& [key, value] : later.values) earlier->set(key, value);
}

std::vector<ConfigSection> readConfigFile(const fs::path& path) {
  return parseConfigFile(path, readConfigBytes(path, oneLine(path.string())));
}

ConfigFiles readConfigFiles(const std::vector<fs::path>& paths) {
  ConfigFiles files;
  for (const fs::path& path : paths) {
    for (const fs::path& file : configFilesAt(path)) {
      if (paths.size() == 1 && file == path) return {readConfigFile(file)};
      const std::string bytes = readConfigBytes(file, oneLine(file.string()));
      if (bytes.find_first_not_of(" \t\r\n") == std::string::npos) files.empty.insert(file.string());
      // A file that is named must have content, because it may hold the settings for security.
      if (file != path && hasOnlyComments(bytes)) continue;
      for (const ConfigSection& section : parseConfigFile(file, bytes)) files.sections.push_back(section);
      files.withSections.insert(file.string());
    }
  }
  return files;
}

}  // namespace clusterkit
