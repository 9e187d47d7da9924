#include "isolation/sink_launch.hpp"

#include <unistd.h>

#include <algorithm>
#include <string_view>
#include <system_error>

#include "base/text.hpp"
#include "host/loader/plugin_catalog.hpp"

namespace clusterkit {
namespace {

namespace fs = std::filesystem;

constexpr const char* kSinkProgram = "clusterkit-sink";
constexpr std::size_t kMinSecret = 6;  // shorter values, such as 1 and true, are everywhere

fs::path trustedProgram(const fs::path& found, const std::string& purpose) {
  const fs::path program = fs::canonical(found);
  try {
    checkFolderTrust(program.parent_path(), PluginTrust::ofThisProcess());
    checkFileTrust(program, PluginTrust::ofThisProcess());
  } catch (const PluginRefused& error) {
    refuse(purpose + ": the program " + oneLine(program.string()) + " is not trusted: " + error.what());
  }
  return program;
}

bool isOfTheNode(std::string_view variable) {
  for (const char* prefix : {"CLUSTERKIT_", "NOTIFY_SOCKET=", "WATCHDOG_", "LISTEN_", "JOURNAL_STREAM="})
    if (variable.starts_with(prefix)) return true;
  return false;
}

// An existing path is not a secret: the values of HOME and TMPDIR occur in many options.
bool isSecret(std::string_view value, const std::vector<std::string>& secrets) {
  const auto holdsIt = [value](const std::string& secret) { return secret.find(value) != std::string::npos; };
  std::error_code ignored;
  return value.size() >= kMinSecret && std::any_of(secrets.begin(), secrets.end(), holdsIt) &&
         !(value.starts_with('/') && fs::exists(value, ignored));
}

}  // namespace

fs::path findSinkProgram(const PluginCatalog& catalog, const std::string& purpose) {
  std::vector<std::string> places{builtinPluginFolder().parent_path() / kSinkProgram};
  for (const PluginFile& file : catalog.files()) {
    const std::string place = file.path.parent_path().parent_path() / kSinkProgram;
    if (std::find(places.begin(), places.end(), place) == places.end()) places.push_back(place);
  }
  std::error_code ignored;
  for (const std::string& place : places)
    if (fs::exists(place, ignored)) return trustedProgram(place, purpose);
  refuse(purpose + " needs the program " + std::string(kSinkProgram) +
         " beside a directory of plugins; looked for: " + oneLine(joined(places)));
}

std::vector<std::string> sinkEnvironment(const std::vector<std::string>& secrets) {
  std::vector<std::string> kept;
  for (char** at = environ; at != nullptr && *at != nullptr; ++at) {
    const std::string_view variable = *at;
    if (!isOfTheNode(variable) && !isSecret(variable.substr(variable.find('=') + 1), secrets))
      kept.emplace_back(variable);
  }
  return kept;
}

}  // namespace clusterkit
