#include "os/process_tree.hpp"

#include <unistd.h>

#include <charconv>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string>

namespace clusterkit {
namespace {

// The file has "PID (NAME) STATE PARENT …", and a name may hold anything. 0: the process is gone.
pid_t parentOf(pid_t process) {
  std::ifstream file("/proc/" + std::to_string(process) + "/stat");
  std::string text;
  std::getline(file, text, '\0');
  char state = 0;
  pid_t parent = 0;
  std::istringstream(text.substr(text.rfind(')') + 1)) >> state >> parent;
  return parent;
}

std::vector<pid_t> allProcesses() {
  std::vector<pid_t> processes;
  for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
    const std::string name = entry.path().filename();
    pid_t process = 0;
    std::from_chars(name.data(), name.data() + name.size(), process);
    if (process > 0) processes.push_back(process);
  }
  return processes;
}

}  // namespace

std::vector<pid_t> children(const std::set<pid_t>& sessions) {
  std::vector<pid_t> found = allProcesses();
  std::erase_if(found, [&sessions, self = ::getpid()](pid_t process) {
    return (!sessions.empty() && !sessions.contains(::getsid(process))) || parentOf(process) != self;
  });
  return found;
}

std::vector<pid_t> withDescendants(std::vector<pid_t> roots) {
  std::multimap<pid_t, pid_t> byParent;
  for (const pid_t process : allProcesses()) byParent.emplace(parentOf(process), process);
  for (std::size_t i = 0; i < roots.size(); ++i)
    while (const auto child = byParent.extract(roots[i])) roots.push_back(child.mapped());
  return roots;
}

}  // namespace clusterkit
