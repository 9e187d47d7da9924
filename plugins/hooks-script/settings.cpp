#include "settings.hpp"

#include <filesystem>

#include "file_check.hpp"
#include "os/script_secrets.hpp"

namespace clusterkit::script {
namespace {

[[noreturn]] void refuse(const std::string& option, const std::string& value, const std::string& what) {
  throw Error(CK_INVALID, option + " = '" + value + "': " + what);
}

Mode modeOf(const std::string& name) {
  if (name == "stream") return Mode::stream;
  return name == "lua" ? Mode::lua : Mode::perEvent;
}

void refuseOptionsOfOtherModes(const Config& config, const std::string& mode) {
  const bool lua = modeOf(mode) == Mode::lua;
  for (const char* option : {"command", "args", "env", "directory"})
    if (lua && !config.str(option).empty())
      throw Error(CK_INVALID,
                  std::string(option) + ": has no meaning with mode = lua; allowed there: script, allow");
  for (const char* option : {"script", "allow"})
    if (!lua && !config.str(option).empty())
      refuse(option, config.str(option), "has no meaning with mode = " + mode + "; it belongs to mode = lua");
}

std::string requiredPath(const Config& config, const char* option, const std::string& mode) {
  if (!config.has(option))
    throw Error(CK_INVALID, std::string(option) + " is missing; mode = " + mode + " needs it");
  return std::filesystem::absolute(config.str(option)).lexically_normal();
}

bool isVariableName(const std::string& name) {
  const std::string first = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_";
  return !name.empty() && first.find(name[0]) != std::string::npos &&
         name.find_first_not_of(first + "0123456789") == std::string::npos;
}

std::map<std::string, std::string> variables(const std::vector<std::string>& list) {
  std::map<std::string, std::string> out;
  for (const std::string& entry : list) {
    const auto equals = entry.find('=');
    const std::string name = entry.substr(0, equals);
    // Even the name may be a secret: the rest of a password with a comma.
    const auto refuseItem = [number = out.size() + 1](const char* what) {
      throw Error(CK_INVALID, "env: item " + std::to_string(number) + ": " + what);
    };
    if (equals == std::string::npos || !isVariableName(name))
      refuseItem("expected NAME=value; a value cannot contain a comma");
    if (name.starts_with("CLUSTERKIT_")) refuseItem("names with CLUSTERKIT_ are given by the node");
    if (!out.emplace(name, entry.substr(equals + 1)).second) refuseItem("its name is set twice");
  }
  return out;
}

std::string workingDirectory(const Config& config) {
  if (!config.has("directory")) return config.dataDir();
  const auto path = std::filesystem::absolute(config.str("directory"));
  std::error_code error;
  if (!std::filesystem::is_directory(path, error))
    refuse("directory", path, "expected a directory that exists");
  return path;
}

void readProcessOptions(const Config& config, const std::string& mode, Settings& s) {
  s.file = requiredPath(config, "command", mode);
  // The error does not quote the arguments, which may hold a secret.
  std::error_code absent;
  for (auto space = s.file.find(' '); space != std::string::npos; space = s.file.find(' ', space + 1))
    if (!std::filesystem::exists(s.file, absent) &&
        (s.file[space + 1] == '-' || std::filesystem::is_regular_file(s.file.substr(0, space), absent)))
      refuse("command", s.file.substr(0, space) + " ...",
             "expected only a path; put the arguments into args, comma-separated");
  checkExecutable("command", s.file);
  s.arguments = config.list("args");
  s.environment = variables(config.list("env"));
  s.secrets = secretsOfScript(s.arguments, s.environment);
  s.directory = workingDirectory(config);
  s.killAfter = config.duration("kill_after");
}

void readLuaOptions(const Config& config, const std::string& mode, Settings& s) {
  s.file = requiredPath(config, "script", mode);
  checkReadable("script", s.file);
  s.maxMemory = config.size("max_memory");
  s.maxInstructions = config.size("max_instructions");
  for (const std::string& library : config.list("allow")) {
    if (library != "os" && library != "io") refuse("allow", library, "expected os and io");
    (library == "os" ? s.allowOs : s.allowIo) = true;
  }
}

}  // namespace

Verdict Settings::failed(std::string why) const {
  return onFailure == CK_RETRY ? retry(std::move(why)) : reject(std::move(why));
}

Settings readSettings(const Config& config) {
  Settings s;
  const std::string mode = config.str("mode");
  s.mode = modeOf(mode);
  refuseOptionsOfOtherModes(config, mode);
  s.sink = config.instance();
  s.node = config.str(CK_SINK_NODE_ID);
  s.address = config.str(CK_SINK_NODE_ADDRESS);
  s.localAddress =
      config.has(CK_SINK_NODE_LOCAL_ADDRESS) ? config.str(CK_SINK_NODE_LOCAL_ADDRESS) : s.address;
  s.authorities = config.str(CK_SINK_NODE_AUTHORITIES);
  s.onFailure = config.str("on_failure") == "dead_letter" ? CK_INVALID : CK_RETRY;
  s.batch = static_cast<std::uint32_t>(config.num("batch"));
  s.maxOutput = config.size("max_output");
  s.mode == Mode::lua ? readLuaOptions(config, mode, s) : readProcessOptions(config, mode, s);
  s.name = std::filesystem::path(s.file).filename();
  return s;
}

}  // namespace clusterkit::script
