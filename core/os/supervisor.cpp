#include "os/supervisor.hpp"

#include <pthread.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <system_error>

namespace clusterkit {
namespace {

std::atomic<bool> hasLostChild{false};

// Reads the whole message or nothing: a pipe never splits a small write.
template <class Message>
ssize_t receive(const OwnedDescriptor& from, Message& message) {
  ssize_t count = 0;
  do count = ::read(from.get(), &message, sizeof message);
  while (count < 0 && errno == EINTR);
  return count;
}

}  // namespace

bool needsSupervisor() {
  struct sigaction now {};
  ::sigaction(SIGCHLD, nullptr, &now);
  return hasLostChild || now.sa_handler == SIG_IGN || (now.sa_flags & SA_NOCLDWAIT) != 0;
}

void noteLostChild() { hasLostChild = true; }

Supervisor::Supervisor(const Spawn& spawn) {
  Pipe reports = makePipe();
  // The application's handlers must not run in the new process.
  sigset_t all, before;
  sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  pid_ = ::fork();
  const int error = errno;
  if (pid_ == 0) run(spawn, reports.write.get());
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  if (pid_ < 0) throw std::system_error(error, std::generic_category(), "fork");
  reports.write.close();
  // The report is missing if the intermediate process was killed.
  if (receive(reports.read, started_) != sizeof started_) started_.error = EAGAIN;
  if (started_.error != 0) waitEnd();
  setNonBlocking(reports.read);
  reports_ = std::move(reports.read);
}

void Supervisor::run(const Spawn& spawn, int reports) {
  ::setsid();
  ::signal(SIGCHLD, SIG_DFL);
  Started started{};
  started.error = spawn(started.pid);
  // Close the inherited descriptors, or the application's files and sockets would stay open until the program
  // exits.
  ::dup2(reports, STDIN_FILENO);
  ::closefrom(STDIN_FILENO + 1);
  bool isReported = ::write(STDIN_FILENO, &started, sizeof started) == sizeof started;
  siginfo_t info{};
  if (started.error == 0 && ::waitid(P_PID, static_cast<id_t>(started.pid), &info, WEXITED) == 0) {
    const ExitStatus status = statusOf(info);
    isReported = ::write(STDIN_FILENO, &status, sizeof status) == sizeof status;
  }
  ::_exit(isReported ? 0 : 1);
}

// If SIGCHLD is ignored, waitpid() blocks until the process is gone, and then fails with ECHILD.
void Supervisor::waitEnd() const {
  while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

std::optional<ExitStatus> Supervisor::status() {
  ExitStatus status;
  const ssize_t count = receive(reports_, status);
  if (count < 0) return std::nullopt;
  waitEnd();
  return count == sizeof status ? status : ExitStatus{};
}

}  // namespace clusterkit
