// `clusterkit check-plugin`: replaces this process with the program of cli/kit.
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

#include "base/version.hpp"
#include "cli/common/commands.hpp"
#include "host/loader/plugin_catalog.hpp"

namespace clusterkit::cli {

void checkPlugin(const Session& session, const Arguments& arguments) {
  if (arguments.words().empty() && !arguments.has("--list")) arguments.refuse("FILE is missing");
  const std::filesystem::path kit = builtinPluginFolder().parent_path() / "check-plugin";
  std::vector<std::string> words{kit};
  if (session.output == Output::Json) words.emplace_back("--json");
  for (const auto& [flag, value] : arguments.inOrder()) {
    if (!flag.empty()) words.push_back(flag);
    if (flag != "--list") words.push_back(value);
  }
  std::vector<char*> pointers;
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  ::execv(kit.c_str(), pointers.data());
  const int error = errno;
  throw CommandFailed(
      1, kit.string() + " cannot be run: " + std::generic_category().message(error) +
             (error == ENOENT ? std::string("; in the sources, `scripts/build ") +
                                    (kIsOptimized ? "release" : "dev") + " clusterkit_kit` builds it"
                              : ""));
}

}  // namespace clusterkit::cli
