#include "os/process_tree.hpp"

#include <unistd.h>

#include <charconv>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <system_error>

namespace clusterkit {
namespace {

// Not every kernel lists children. Without the lists, all processes must be read, which is slow when hundreds
// of supervisors do it.
bool listsChildren() { return ::access("/proc/thread-self/children", R_OK) == 0; }

void addListedChildren(pid_t parent, std::vector<pid_t>& found) {
  std::error_code gone;
  std::filesystem::directory_iterator thread("/proc/" + std::to_string(parent) + "/task", gone);
  for (; !gone && thread != std::filesystem::directory_iterator(); thread.increment(gone)) {
    std::ifstream list(thread->path() / "children");
    for (pid_t child = 0; list >> child;) found.push_back(child);
  }
}

}  // namespace

// The file has "PID (NAME) STATE PARENT …", and a name may contain anything.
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
  std::error_code unreadable;
  std::filesystem::directory_iterator entry("/proc", unreadable);
  for (; !unreadable && entry != std::filesystem::directory_iterator(); entry.increment(unreadable)) {
    const std::string name = entry->path().filename();
    pid_t process = 0;
    std::from_chars(name.data(), name.data() + name.size(), process);
    if (process > 0) processes.push_back(process);
  }
  return processes;
}

std::vector<pid_t> children(const std::set<pid_t>& sessions) {
  std::vector<pid_t> found;
  if (listsChildren())
    addListedChildren(::getpid(), found);
  else
    found = allProcesses();
  std::erase_if(found, [&sessions, self = ::getpid()](pid_t process) {
    return (!sessions.empty() && !sessions.contains(::getsid(process))) || parentOf(process) != self;
  });
  return found;
}

std::vector<pid_t> withDescendants(std::vector<pid_t> roots) {
  if (listsChildren()) {
    for (std::size_t i = 0; i < roots.size(); ++i) addListedChildren(roots[i], roots);
    return roots;
  }
  std::multimap<pid_t, pid_t> byParent;
  for (const pid_t process : allProcesses()) byParent.emplace(parentOf(process), process);
  for (std::size_t i = 0; i < roots.size(); ++i)
    while (const auto child = byParent.extract(roots[i])) roots.push_back(child.mapped());
  return roots;
}

}  // namespace clusterkit
