#include "cli/kit/test_node.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <system_error>
#include <vector>

#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/kit/harness/trial.hpp"
#include "net/listening.hpp"

namespace clusterkit::kit {
namespace {

constexpr Duration kNodeStartTimeout = std::chrono::minutes(1);
constexpr Duration kNodePollInterval = std::chrono::milliseconds(5);

// The service's instance is the node itself, so a sink that connects to the instance reaches nothing else.
std::vector<std::string> nodeCommand(const std::string& address) {
  const std::filesystem::path directory = std::filesystem::read_symlink("/proc/self/exe").parent_path();
  std::vector<std::string> words{(directory / "../../bin/clusterkitd").lexically_normal()};
  for (const std::string& setting : std::vector<std::string>{
           std::string("node.id=") + kTestNodeId, "http.listen=" + address, "plugins.store=memory",
           "plugins.transport=inproc", std::string("service.") + kTestService + ".address=" + address})
    words.insert(words.end(), {"--set", setting});
  return words;
}

// SpawnPlan cannot tie a child to its parent's life, and a kit that gets SIGKILL must leave no node behind.
[[noreturn]] void becomeNode(std::vector<std::string> words, const std::filesystem::path& log, pid_t parent) {
  ::setpgid(0, 0);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  const int output = ::open(log.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (::getppid() != parent || ::dup2(output, STDOUT_FILENO) < 0 || ::dup2(output, STDERR_FILENO) < 0)
    ::_exit(1);
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  std::vector<char*> arguments;
  arguments.reserve(words.size() + 1);
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  // Other variables could configure the node, for example with the seeds of a real cluster.
  const char* libraries = std::getenv("LD_LIBRARY_PATH");
  std::string variable = libraries != nullptr ? std::string("LD_LIBRARY_PATH=") + libraries : "";
  char* const environment[] = {libraries != nullptr ? variable.data() : nullptr, nullptr};
  if (::chdir(log.parent_path().c_str()) == 0) ::execve(arguments.front(), arguments.data(), environment);
  std::perror(arguments.front());
  ::_exit(1);
}

struct NodeLog {
  bool ready = false;
  std::string lastLine;
};

NodeLog readNodeLog(const std::filesystem::path& file) {
  NodeLog log;
  std::ifstream in(file);
  for (std::string line; std::getline(in, line);) {
    log.ready = log.ready || line.contains(" info ready ");
    log.lastLine = oneLine(line);
  }
  return log;
}

bool hasExited(pid_t child) {
  siginfo_t info{};
  return ::waitid(P_PID, static_cast<id_t>(child), &info, WEXITED | WNOHANG | WNOWAIT) != 0 ||
         info.si_pid != 0;
}

}  // namespace

TestNode::Child::~Child() {
  if (pid <= 0) return;
  ::kill(pid, SIGKILL);
  ::waitpid(pid, nullptr, 0);
}

TestNode::TestNode(RuleProcesses& processes) {
  // The kernel gives a bound port to nobody who asks for a free one, but the node can listen on it.
  const net::Listening reserved = net::listenOn({"127.0.0.1", 0}, net::kOnlyBind);
  address_ = "127.0.0.1:" + std::to_string(reserved.port);
  const std::filesystem::path logFile = processes.directory() / "node.log";
  const std::vector<std::string> command = nodeCommand(address_);
  const pid_t parent = ::getpid();
  child_.pid = ::fork();
  if (child_.pid < 0) throw std::system_error(errno, std::generic_category(), "fork");
  if (child_.pid == 0) becomeNode(command, logFile, parent);

  const auto deadline = std::chrono::steady_clock::now() + kNodeStartTimeout;
  for (;; processes.pause(kNodePollInterval)) {
    const bool exited = hasExited(child_.pid);
    const NodeLog log = readNodeLog(logFile);
    if (exited) throw std::runtime_error("the node for the sink's tests did not start: " + log.lastLine);
    if (log.ready) return;
    if (std::chrono::steady_clock::now() >= deadline)
      throw std::runtime_error("the node for the sink's tests is not ready after " +
                               formatDuration(kNodeStartTimeout) + ": " + log.lastLine);
  }
}

}  // namespace clusterkit::kit
