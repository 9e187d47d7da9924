#include "cli/process_tree.hpp"

#include <unistd.h>

#include <charconv>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string>

namespace clusterkit::cli {
namespace {

// The file has "PID (NAME) STATE PARENT …", and a name may hold anything. 0: the process is gone.
pid_t parentOf(const std::filesystem::path& process) {
  std::ifstream file(process / "stat");
  std::string text;
  std::getline(file, text, '\0');
  char state = 0;
  pid_t parent = 0;
  std::istringstream(text.substr(text.rfind(')') + 1)) >> state >> parent;
  return parent;
}

}  // namespace

std::vector<pid_t> descendantsInSession() {
  const pid_t session = ::getsid(0);
  std::multimap<pid_t, pid_t> children;
  for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
    const std::string name = entry.path().filename();
    pid_t process = 0;
    std::from_chars(name.data(), name.data() + name.size(), process);
    if (process > 0 && ::getsid(process) == session) children.emplace(parentOf(entry.path()), process);
  }
  std::vector<pid_t> found{::getpid()};
  for (std::size_t i = 0; i < found.size(); ++i)
    while (const auto child = children.extract(found[i])) found.push_back(child.mapped());
  found.erase(found.begin());
  return found;
}

}  // namespace clusterkit::cli
