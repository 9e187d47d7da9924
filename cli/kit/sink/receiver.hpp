// Where a sink under test delivers to: the file {file}, or the HTTP server {url} on the loopback. The server can fail
// and can keep a sink waiting. [any]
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

class Receiver {
 public:
  enum class Mood : std::uint8_t { Takes, Fails, Stalls };  // 200, 503, no answer for now

  explicit Receiver(Trial& trial);  // defines both placeholders
  ~Receiver();

  bool used() const { return usesFile_ || usesServer(); }
  bool usesServer() const { return server_.joinable(); }
  void set(Mood mood);
  int requests() const { return requests_; }
  // The file, and the requests that were answered with 200.
  std::string taken() const;

 private:
  struct Client {
    net::Socket socket;
    std::string request = {};
    bool whole = false;
  };

  void serve();
  bool attend(Client& client);  // false: it has gone

  const std::filesystem::path file_;
  const bool usesFile_;
  net::Listening listening_;
  WakeFlag wake_;
  std::atomic<Mood> mood_{Mood::Takes};
  std::atomic<bool> ending_{false};
  std::atomic<int> requests_{0};
  mutable std::mutex mutex_;
  std::string taken_;
  std::thread server_;
};

}  // namespace clusterkit::kit
