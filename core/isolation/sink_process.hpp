// One run of the program clusterkit-sink, as the node sees it.
#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "isolation/messages.hpp"
#include "isolation/sink_launch.hpp"

namespace clusterkit::isolation {

// SinkProcess owns the process and the descriptors that lead to it. Whatever the program does, no call blocks
// beyond its time limit, and memory stays bounded. Use it from one thread at a time.
class SinkProcess {
 public:
  // This receives standard output and error, inside receive() or the destructor.
  using Printed = std::function<void(std::string_view bytes)>;

  // Starts the program. Throws std::system_error if that fails.
  SinkProcess(const SinkLaunch& launch, Printed printed);
  // Ends the process and all its descendants, and waits for that.
  ~SinkProcess();
  SinkProcess(const SinkProcess&) = delete;
  SinkProcess& operator=(const SinkProcess&) = delete;

  // Queues the message. receive() writes it.
  void send(const Message& message) { unsent_ += frameOf(message); }
  // Waits for the next message. Returns nothing if `until` has passed or the descriptor `wake` is readable.
  // Throws ProcessEnded if the process has ended or has sent an invalid frame.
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
  // This is the guard's reason for the end, unset until it arrives. Empty means that the guard was killed.
  std::optional<std::string> report_;
};

}  // namespace clusterkit::isolation
