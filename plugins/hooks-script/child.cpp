#include "child.hpp"

#include <cerrno>
#include <filesystem>
#include <system_error>

#include "os/line_ends.hpp"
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
  if (error == ENOENT && hasWindowsLineEnds(launch.program)) return kWindowsLineEnds;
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
  std::vector<int> descriptors = {in.read.get(), out.write.get(), err.write.get()};
  if (ack.write.open()) descriptors.push_back(ack.write.get());
  const SpawnPlan plan({launch.program, launch.arguments, launch.environment, descriptors, launch.directory});
  try {
    process = std::make_unique<ChildProcess>(plan, Daemons::Spare);
  } catch (const std::system_error& error) {
    throw LaunchFailure(launch, error.code().value());
  }
  input = std::move(in.write);
  output = std::move(out.read);
  errors = std::move(err.read);
  acks = std::move(ack.read);
}

std::string describeFailure(const ExitStatus& status, const std::string& program,
                            const std::string& lastLine) {
  std::string text = describe(status);
  if (hasWindowsLineEnds(program)) text.append(": ").append(kWindowsLineEnds);
  return lastLine.empty() ? text : text + ": " + lastLine;
}

}  // namespace clusterkit::script
