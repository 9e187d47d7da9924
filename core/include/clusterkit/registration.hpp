// A service instance that stays registered for as long as an object exists.
//
//   clusterkit::Registration web({"127.0.0.1:8080"}, {.name = "web", .port = 9000});
//
// The object adds the TTL check "heartbeat:ID@ADDRESS:PORT" to the instance, and reports the program's health
// in the background. It registers the instance again if it was removed or replaced, or if the cluster was
// restored. After a failure it tries again within a second, until it is closed.
//
// A process's registrations with the same addresses and ClientOptions share a few threads and connections.
#pragma once

#include <chrono>
#include <clusterkit/services.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace clusterkit {

struct ServiceHealth {
  ServiceStatus status = ServiceStatus::Passing;
  std::string note{};  // The first 2 KiB become the check's output.
};

struct RegistrationOptions {
  // The instance becomes critical after this long without a report. A report is sent every third of it.
  Duration ttl = std::chrono::seconds(15);
  // The cluster removes an instance whose TTL check is critical for this long. Zero means never.
  Duration deregisterAfter{};
  // A cluster-wide instance survives the failure of any node, and uses the addresses as described at
  // Services::addClusterWide. Any other instance belongs to the node at the first address.
  bool clusterWide = false;
  // Returns the program's health. If it is empty, the instance always passes. The constructor makes the first
  // call. Threads of the library make one before each later report, and never two at a time. An exception is
  // reported as critical, with its message. While a call hangs, nothing is reported for this instance, so its
  // TTL expires. Other registrations continue.
  std::function<ServiceHealth()> health = {};
};

// Registration is thread-safe. After a fork(), the instance belongs to the parent, and the child's object
// neither reports nor deregisters.
class Registration {
 public:
  // Registers the instance with its current health, or replaces the one with the same id. Throws ClientError
  // if that fails, or if an address or option is invalid.
  Registration(const std::vector<std::string>& addresses, NewService service,
               RegistrationOptions options = {}, const ClientOptions& client = {});
  // Acts as close(), but gives the cluster at most 3 seconds, and does not throw.
  ~Registration();
  Registration(const Registration&) = delete;
  Registration& operator=(const Registration&) = delete;

  // Stops the reports and deregisters the instance, unless another process keeps it registered with the same
  // address and port. Throws ClientError if that fails; the instance then becomes critical when its TTL
  // expires. Later calls only wait for the first one. It waits up to ClientOptions::timeout for a running
  // call of `health`, and then abandons it, so a function that may hang must own what it uses. The health
  // function may call it.
  void close();
  // Returns the error of the latest report or registration, or nullopt if that has succeeded. The code is
  // "timeout" while a call of `health` outlasts the TTL, and "forked" in the child of a fork().
  std::optional<ClientError> lastError() const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
