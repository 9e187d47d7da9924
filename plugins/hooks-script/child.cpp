#include "child.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/wait.h>

#include <cerrno>
#include <filesystem>
#include <system_error>

#include "os/spawn.hpp"

namespace clusterkit::script {
namespace {

bool isTransient(int error) {
  return error == EAGAIN || error == ENOMEM || error == EMFILE || error == ENFILE || error == ETXTBSY ||
         error == ESRCH;
}

std::string reason(const Launch& launch, int error) {
  const std::string text = std::generic_category().message(error);
  std::error_code ignored;
  if (!std::filesystem::is_directory(launch.directory, ignored))
    return "its working directory " + launch.directory + " is not there";
  switch (error) {
    case ENOENT: return text + " (the file is gone, or the interpreter that its first line names is missing)";
    case EACCES: return text + " (it, or the interpreter that its first line names, is not executable)";
    case ENOEXEC: return text + " (it is not a program, and its first line names no interpreter: #!/bin/sh)";
    default: return text;
  }
}

}  // namespace

LaunchFailure::LaunchFailure(const Launch& launch, int error)
    : std::runtime_error("cannot run " + launch.program + ": " + reason(launch, error)),
      transient_(isTransient(error)) {}

Child::Child(const Launch& launch) {
  Pipe in = makePipe(), out = makePipe(), err = makePipe(), ack;
  if (launch.acks == AckPipe::onDescriptor3) ack = makePipe();
  setNonBlocking(in.write);
  setNonBlocking(out.read);
  setNonBlocking(err.read);
  if (ack.read.open()) setNonBlocking(ack.read);
  start(launch, in, out, err, ack);
  session_ = ProcessSession(pid_);
  input = std::move(in.write);
  output = std::move(out.read);
  errors = std::move(err.read);
  acks = std::move(ack.read);
}

void Child::start(const Launch& launch, const Pipe& in, const Pipe& out, const Pipe& err, const Pipe& ack) {
  std::vector<int> descriptors = {in.read.get(), out.write.get(), err.write.get()};
  if (ack.write.open()) descriptors.push_back(ack.write.get());
  const SpawnPlan plan({launch.program, launch.arguments, launch.environment, descriptors, launch.directory});
  const auto spawn = [&plan](pid_t& pid) { return plan.spawn(pid); };
  if (!needsSupervisor())
    startAsChild(launch, spawn);
  else
    startSupervised(launch, spawn);
}

void Child::startSupervised(const Launch& launch, const Supervisor::Spawn& spawn) {
  supervisor_ = std::make_unique<Supervisor>(spawn);
  if (supervisor_->error() != 0) throw LaunchFailure(launch, supervisor_->error());
  pid_ = supervisor_->program();
}

void Child::startAsChild(const Launch& launch, const Supervisor::Spawn& spawn) {
  if (const int error = spawn(pid_); error != 0) throw LaunchFailure(launch, error);
  pidfd_ = openPidfd(pid_);
  if (pidfd_.open()) return;
  const int why = errno;
  if (why == ESRCH) noteLostChild();
  signalGroup(pid_, SIGKILL);
  ::waitpid(pid_, nullptr, 0);
  throw LaunchFailure(launch, why);
}

void Child::signal(int number) {
  if (!reaped_) session_.signal(number);
}

std::optional<ExitStatus> Child::reap() {
  if (supervisor_) {
    const auto status = supervisor_->status();
    reaped_ = status.has_value();
    return status;
  }
  siginfo_t info{};
  const auto byPidfd = static_cast<idtype_t>(3);  // glibc declares P_PIDFD only from 2.36.
  const int rc = ::waitid(byPidfd, static_cast<id_t>(pidfd_.get()), &info, WEXITED | WNOHANG);
  if (rc != 0 && errno == ECHILD) {
    noteLostChild();
    reaped_ = true;
    return ExitStatus{};
  }
  if (rc != 0 || info.si_pid == 0) return std::nullopt;
  reaped_ = true;
  return statusOf(info);
}

Child::~Child() {
  if (reaped_ || endDescriptor() < 0) return;
  constexpr int kWaitMs = 2000;  // dying takes long only in a system call that cannot be interrupted
  signal(SIGKILL);
  pollfd ended{endDescriptor(), POLLIN, 0};
  ::poll(&ended, 1, kWaitMs);
  reap();
}

}  // namespace clusterkit::script
