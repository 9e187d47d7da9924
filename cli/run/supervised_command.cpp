#include "cli/run/supervised_command.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/text.hpp"
#include "cli/common/commands.hpp"

namespace clusterkit::cli {
namespace {

[[noreturn]] void failToStart(const std::string& program, int error) {
  throw CommandFailed(error == ENOENT ? kNotFound : kNotStarted,
                      "'" + program + "' cannot be started: " + std::generic_category().message(error));
}

std::vector<char*> pointersTo(std::vector<std::string>& texts) {
  std::vector<char*> out;
  for (std::string& text : texts) out.push_back(text.data());
  out.push_back(nullptr);
  return out;
}

void addOwnEnvironment(std::vector<std::string>& variables) {
  const std::vector<std::string> given = variables;
  for (char** one = environ; *one != nullptr; ++one) {
    const auto replaces = [own = std::string_view(*one)](const std::string& variable) {
      return own.starts_with(variable.substr(0, variable.find('=') + 1));
    };
    if (std::ranges::none_of(given, replaces)) variables.emplace_back(*one);
  }
}

[[noreturn]] void reportErrno(int report) {
  const int error = errno;
  ::_exit(::write(report, &error, sizeof error) == sizeof error ? kNotFound : kNotStarted);
}

// Runs in the supervisor.
pid_t start(char* const* command, char* const* environment, int report, bool apart, const Sweeper& sweeper) {
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  const pid_t parent = ::getpid(), child = ::fork();
  if (child < 0) reportErrno(report);
  if (child > 0) return child;
  sweeper.markThisProcess();
  if (apart) {
    ::setsid();
    ::close(STDIN_FILENO);
    if (::open("/dev/null", O_RDONLY) != STDIN_FILENO) reportErrno(report);
  }
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  ::signal(SIGPIPE, SIG_DFL);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() == parent) ::execvpe(command[0], command, environment);
  reportErrno(report);
}

// Runs in the supervisor, and closes all other descriptors above standard error. Its copies would keep open
// the parent's connections, and the sockets to other supervisors.
void keepOnly(SupervisorChannels& channels) {
  int* all[] = {&channels.signals, &channels.orders, &channels.sweeper};
  std::ranges::sort(all, {}, [](const int* one) { return *one; });
  int next = STDERR_FILENO + 1;
  for (int* kept : all) *kept = ::dup2(*kept, next++);
  ::closefrom(next);
}

}  // namespace

// Without PATH, nothing is checked, because the C library then has a list of its own.
void requireProgram(const std::string& name) {
  const char* const path = std::getenv("PATH");
  std::vector<std::string> files;
  if (name.find('/') != std::string::npos)
    files.push_back(name);
  else if (path == nullptr)
    return;
  else
    for (const std::string& directory : splitTrimmed(path, ':'))
      files.push_back((directory.empty() ? "." : directory) + "/" + name);
  int error = ENOENT;
  for (const std::string& file : files) {
    struct stat status {};
    const bool isDirectory = ::stat(file.c_str(), &status) == 0 && S_ISDIR(status.st_mode);
    if (!isDirectory && ::access(file.c_str(), X_OK) == 0) return;
    if (isDirectory || errno == EACCES) error = EACCES;
  }
  failToStart(name, error);
}

SupervisedCommand::SupervisedCommand(const CommandParent& parent, std::vector<std::string> command,
                                     std::vector<std::string> variables, MonotonicTime killAt,
                                     const Supervision& supervision)
    : killAt_(killAt) {
  variables.push_back(parent.sweeper().marker());
  addOwnEnvironment(variables);
  const std::vector<char*> arguments = pointersTo(command), environment = pointersTo(variables);
  int reportEnds[2], orderEnds[2];
  if (::pipe2(reportEnds, O_CLOEXEC) != 0) failToStart(command[0], errno);
  const OwnedDescriptor reports(reportEnds[0]);
  OwnedDescriptor report(reportEnds[1]);
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, orderEnds) != 0) failToStart(command[0], errno);
  const OwnedDescriptor theirOrders(orderEnds[0]);
  orders_ = OwnedDescriptor(orderEnds[1]);
  const ProcessTitle title;
  supervisor_ = ::fork();
  if (supervisor_ == 0) {
    ::signal(SIGPIPE, SIG_IGN);
    Sweeper::signOn(parent.sweeper().pipe());
    // Under gVisor, an inherited signalfd reads the signals of the process that created it.
    ::close(parent.signals());
    const sigset_t held = CommandParent::heldBack();
    const int signals = ::signalfd(-1, &held, SFD_CLOEXEC | SFD_NONBLOCK);
    if (signals < 0) reportErrno(report.get());
    const pid_t started =
        start(arguments.data(), environment.data(), report.get(), supervision.apart, parent.sweeper());
    SupervisorChannels channels{signals, theirOrders.get(), parent.sweeper().pipe()};
    keepOnly(channels);
    supervise(started, channels, killAt, supervision, title);
  }
  int error = supervisor_ < 0 ? errno : 0;
  report.close();
  // The read returns nothing once the command runs, because exec() closes the pipe.
  while (supervisor_ > 0 && ::read(reports.get(), &error, sizeof error) < 0 && errno == EINTR) {
  }
  if (error == 0) return;
  if (supervisor_ > 0) ::waitpid(supervisor_, nullptr, 0);
  failToStart(command[0], error);
}

void SupervisedCommand::killAt(MonotonicTime time) {
  if (std::exchange(killAt_, time) != time) order({time});
}

// Sending fails only if the supervisor has exited, which the parent notices, or has hung for hundreds of
// orders.
void SupervisedCommand::order(const SupervisorOrder& order) const {
  ::send(orders_.get(), &order, sizeof order, MSG_NOSIGNAL | MSG_DONTWAIT);
}

}  // namespace clusterkit::cli
