#include "config/config_file.hpp"

#include <unistd.h>

#include "base/text.hpp"
#include "config/config_text.hpp"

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

std::string substituteEnvironment(const std::string& value, const Environment& environment,
                                  const std::string& where) {
  static constexpr std::string_view opening = "${env:";
  std::string out;
  std::size_t at = 0;
  for (;;) {
    const std::size_t start = value.find(opening, at);
    if (start == std::string::npos) return out + value.substr(at);
    out += value.substr(at, start - at);
    if (!out.empty() && start > at && out.back() == '$') {  // $${env: stands for itself
      out.pop_back();
      out += opening;
      at = start + opening.size();
      continue;
    }
    const std::size_t end = value.find('}', start);
    if (end == std::string::npos) throw ConfigError(where + ": ${env: without its closing }");
    const std::string name = value.substr(start + opening.size(), end - start - opening.size());
    const auto found = environment.find(name);
    if (found == environment.end())
      throw ConfigError(where + ": environment variable " + inQuotes(name) + " is not set");
    out += found->second;
    at = end + 1;
  }
}

std::vector<ConfigSection> readConfigFile(const fs::path& path, const Environment& environment) {
  const std::string file = oneLine(path.string());
  const std::string ending = lowered(path.extension().string());
  if (ending != ".ini" && ending != ".xml")
    throw ConfigError(file + ": has the ending " + inQuotes(path.extension().string()) +
                      "; allowed: .ini or .xml");
  const ConfigFormat format = ending == ".ini" ? ConfigFormat::Ini : ConfigFormat::Xml;
  const std::string text = configText(readConfigBytes(path, file), format, file);
  auto sections = format == ConfigFormat::Ini ? parseIni(text, file) : parseXml(text, file);
  for (auto& section : sections) {
    for (auto& [key, value] : section.values) {
      const std::string where = value.origin + ": [" + section.kind +
                                (section.instance.empty() ? "" : "." + section.instance) + "] " + key;
      value.text = substituteEnvironment(value.text, environment, where);
      value.comment = substituteEnvironment(value.comment, environment, where);
    }
  }
  return sections;
}

}  // namespace clusterkit
