// The destination of a sink under test.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <mutex>
#include <string>
#include <thread>

#include "cli/kit/harness/trial.hpp"
#include "net/listening.hpp"
#include "os/pipe.hpp"

namespace clusterkit::kit {

// Receiver provides the file "{file}" and, if an option names it, an HTTP server "{url}" on the loopback. The
// server has a thread of its own, and can refuse or delay requests. Create the receiver on the rule's thread;
// any thread may then call it.
class Receiver {
 public:
  // The server responds with 200, with 503, or not yet.
  enum class Behavior : std::uint8_t { Accepts, Fails, Stalls };

  explicit Receiver(Trial& trial);  // Defines the placeholders in the trial.
  ~Receiver();

  // Returns whether an option of the sink names the file or the server.
  bool used() const { return usesFile_ || usesServer(); }
  bool usesServer() const { return server_.joinable(); }
  void set(Behavior behavior);
  // Returns how many complete requests have arrived, whatever the response was.
  int requests() const { return requests_; }
  // Returns the content of the file, followed by the requests that got a 200.
  std::string taken() const;
  // Returns whether the only receiver is a file that is not text, such as a database. Its bytes say neither
  // when an event has arrived, nor in which order.
  bool isBinaryFile() const { return !usesServer() && taken().contains('\0'); }

 private:
  struct Client {
    net::Socket socket;
    std::string request = {};
    bool whole = false;
  };

  void serve();
  bool serveClient(Client& client);  // Reads and responds. Returns false once the client has gone.

  const std::filesystem::path file_;
  const bool usesFile_;
  net::Listening listening_;
  WakeFlag wake_;
  std::atomic<Behavior> behavior_{Behavior::Accepts};
  std::atomic<bool> ending_{false};
  std::atomic<int> requests_{0};
  mutable std::mutex mutex_;
  std::string taken_;
  std::thread server_;
};

}  // namespace clusterkit::kit
