// Starts a script with pipes for its standard streams, and explains why it failed.
#pragma once

#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "os/child_process.hpp"
#include "os/pipe.hpp"

namespace clusterkit::script {

enum class AckPipe { none, onDescriptor3 };

struct Launch {
  std::string program;                   // absolute
  std::vector<std::string> arguments;    // without the program itself
  std::vector<std::string> environment;  // NAME=value; all of it
  std::string directory;
  AckPipe acks = AckPipe::none;
};

// The program did not start. `transient`: for want of processes, memory or descriptors, or because the file
// is being written; otherwise the file itself is at fault.
class LaunchFailure : public std::runtime_error {
 public:
  LaunchFailure(const Launch& launch, int error);
  bool transient() const { return transient_; }

 private:
  bool transient_;
};

// Returns the exit status, followed by the likely causes: Windows line ends, and the last line of output.
std::string describeFailure(const ExitStatus& status, const std::string& program,
                            const std::string& lastLine);

struct Child {
  explicit Child(const Launch& launch);  // throws LaunchFailure, std::system_error

  // Ends of its pipes; all nonblocking.
  OwnedDescriptor input, output, errors, acks;
  std::unique_ptr<ChildProcess> process;  // It is never null.
};

}  // namespace clusterkit::script
