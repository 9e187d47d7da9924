// One run of the program clusterkit-sink, as the node sees it. Whatever the program does, no call waits beyond its time
// and memory stays bounded. For one thread at a time.
#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "isolation/messages.hpp"
#include "isolation/sink_launch.hpp"

namespace clusterkit::isolation {

class SinkProcess {
 public:
  using Printed = std::function<void(std::string_view bytes)>;  // of standard output and error

  SinkProcess(const SinkLaunch& launch, Printed printed);  // throws std::system_error
  // Ends the process with all that it has started, and waits for that.
  ~SinkProcess();
  SinkProcess(const SinkProcess&) = delete;
  SinkProcess& operator=(const SinkProcess&) = delete;

  void send(const Message& message) { unsent_ += frameOf(message); }  // receive() writes it
  // Nothing when `until` has passed, or the descriptor `wake` is readable. Throws ProcessEnded.
  std::optional<Message> receive(MonotonicTime until, int wake = -1);

 private:
  void writeSome();
  bool readSome();
  bool readOutput();
  bool awaitReport(MonotonicTime until);
  [[noreturn]] void explainEnd();

  const Printed printed_;
  OwnedDescriptor channel_, lifeline_, output_;
  pid_t guard_ = 0;
  FrameReader frames_;
  std::string unsent_;
  std::optional<std::string> report_;  // the guard's last words; empty: it was killed itself
};

}  // namespace clusterkit::isolation
