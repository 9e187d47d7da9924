#include "config/config_file.hpp"

#include <unistd.h>
#include <algorithm>

#include "base/text.hpp"
#include "config/config_text.hpp"
#include "options/options.hpp"

namespace clusterkit {

namespace fs = std::filesystem;

Environment processEnvironment() {
  Environment out;
  for (char** at = environ; at != nullptr && *at != nullptr; ++at) {
    const std::string_view entry(*at);
    const std::size_t equals = entry.find('=');
    if (equals != std::string_view::npos) out.emplace(entry.substr(0, equals), entry.substr(equals + 1));
  }
  return out;
}

namespace {

constexpr std::string_view kOwnVariable = "${env:", kPocoVariable = "${system.env.";

// Expansion replaces the variables in one value.
struct Expansion {
  const Environment& environment;
  std::string where;  // Errors start with this text.
  bool withPoco = true;
  bool requiresPoco = false;  // An unset variable in Poco's form is an error too.

  // An unset variable is an error only in the form ${env:NAME} and outside a comment. Otherwise it stays.
  std::string of(std::string_view text, bool isComment) const {
    std::string out;
    for (std::size_t start = text.find("${"); start != text.npos; start = text.find("${")) {
      const bool escaped = start > 0 && text[start - 1] == '$';
      out += text.substr(0, start);
      text.remove_prefix(start);
      const bool own = text.starts_with(kOwnVariable),
                 known = own || (withPoco && text.starts_with(kPocoVariable));
      const std::string* value =
          known && !escaped ? lookUp(text, (own || requiresPoco) && !isComment) : nullptr;
      if (known && escaped) out.pop_back();
      out += value != nullptr ? *value : "${";
      text.remove_prefix(value != nullptr ? text.find('}') + 1 : 2);
    }
    return out.append(text);
  }

  // Returns the value of the variable at the start of `text`, or null.
  const std::string* lookUp(std::string_view text, bool required) const {
    text.remove_prefix(text.starts_with(kOwnVariable) ? kOwnVariable.size() : kPocoVariable.size());
    const std::string name(text.substr(0, text.find('}')));
    const bool closed = name.size() < text.size();
    if (const auto found = environment.find(name); closed && found != environment.end())
      return &found->second;
    if (!required) return nullptr;
    throw ConfigError(where + (closed ? ": environment variable " + inQuotes(name) + " is not set"
                                      : ": ${env: without its closing }"));
  }
};

void expandVariables(std::string_view key, ConfigValue& value, Expansion expansion) {
  expansion.requiresPoco = key == "data_dir";  // The node would start empty in a directory of that name.
  const std::string bare = value.text.substr(0, value.text.size() - value.comment.size());
  // Versions up to 0.4 took Poco's form literally, so a data directory may exist under that name.
  if (bare.find(kPocoVariable) != std::string::npos) {
    expansion.withPoco = false;
    std::string literal = expansion.of(bare, false);
    std::erase_if(literal, [](char c) { return c == '"' || c == '\''; });
    std::error_code absent;
    expansion.withPoco = !fs::is_directory(fs::path(value.directory) / literal, absent);
  }
  value.comment = expansion.of(value.comment, true);
  value.text = expansion.of(bare, false) + value.comment;
}

ConfigFormat formatOfFile(const fs::path& path, const std::string& bytes) {
  const std::string extension = lowered(path.extension().string());
  // This skips white space, byte order marks and the zero bytes of UTF-16.
  const auto first = std::ranges::find_if(bytes, [](unsigned char c) { return c > ' ' && c < 0x80; });
  const bool xml = extension == ".xml" || (extension != ".ini" && first != bytes.end() && *first == '<');
  return xml ? ConfigFormat::Xml : ConfigFormat::Ini;
}

std::vector<ConfigSection> parseConfigFile(const fs::path& path, const std::string& bytes,
                                           const Environment& environment) {
  const std::string file = oneLine(path.string());
  const ConfigFormat format = formatOfFile(path, bytes);
  const std::string text = configText(bytes, format, file);
  auto sections = format == ConfigFormat::Ini ? parseIni(text, file) : parseXml(text, file);
  const std::string directory = fs::absolute(path).lexically_normal().parent_path().string();
  for (auto& section : sections) {
    for (auto& [key, value] : section.values) {
      value.directory = directory;
      expandVariables(key, value, {environment, value.origin + ": " + sectionTitle(section) + " " + key});
    }
  }
  return sections;
}

bool hasOnlyComments(std::string bytes) {
  std::ranges::replace(bytes, '\r', '\n');
  return std::ranges::all_of(splitTrimmed(bytes, '\n'), [](const std::string& line) {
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

std::vector<ConfigSection> readConfigFile(const fs::path& path, const Environment& environment) {
  return parseConfigFile(path, readConfigBytes(path, oneLine(path.string())), environment);
}

ConfigFiles readConfigFiles(const std::vector<fs::path>& paths, const Environment& environment) {
  ConfigFiles files;
  for (const fs::path& path : paths) {
    for (const fs::path& file : configFilesAt(path)) {
      if (paths.size() == 1 && file == path) return {readConfigFile(file, environment)};
      const std::string bytes = readConfigBytes(file, oneLine(file.string()));
      if (bytes.find_first_not_of(" \t\r\n") == std::string::npos) files.empty.insert(file.string());
      // A file that is named must have content, because it may hold the settings for security.
      if (file != path && hasOnlyComments(bytes)) continue;
      for (const ConfigSection& section : parseConfigFile(file, bytes, environment))
        files.sections.push_back(section);
      files.withSections.insert(file.string());
    }
  }
  return files;
}

}  // namespace clusterkit
