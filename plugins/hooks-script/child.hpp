// One child process: started without a shell in a session and process group of its own, with nothing
// inherited but its standard streams, an empty signal mask and default signal handlers.
#pragma once

#include <sys/types.h>

#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "os/exit_status.hpp"
#include "os/pipe.hpp"
#include "os/process_session.hpp"
#include "os/supervisor.hpp"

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

class Child {
 public:
  explicit Child(const Launch& launch);  // throws LaunchFailure, std::system_error
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;
  ~Child();  // kills what still runs

  pid_t pid() const { return pid_; }
  const ProcessSession& session() const { return session_; }
  // Readable once the process has ended.
  int endDescriptor() const { return supervisor_ ? supervisor_->descriptor() : pidfd_.get(); }
  // Ends of its pipes; all nonblocking.
  OwnedDescriptor input, output, errors, acks;

  // To the whole session; does nothing once the child was waited for.
  void signal(int number);
  // The status if it has ended; from then on the session may hold only what it left behind.
  std::optional<ExitStatus> reap();

 private:
  void start(const Launch& launch, const Pipe& in, const Pipe& out, const Pipe& err, const Pipe& ack);
  void startSupervised(const Launch& launch, const Supervisor::Spawn& spawn);
  void startAsChild(const Launch& launch, const Supervisor::Spawn& spawn);

  pid_t pid_ = 0;
  ProcessSession session_;
  OwnedDescriptor pidfd_;                   // open unless there is a supervisor
  std::unique_ptr<Supervisor> supervisor_;  // waits for the process when this one cannot
  bool reaped_ = false;
};

}  // namespace clusterkit::script
