// The healthy instances of a service, kept current in the background.
//
//   clusterkit::ServiceWatch mail({"10.0.0.1:8080", "10.0.0.2:8080"}, "mail");
//   for (auto list = mail.instances(); list; list = mail.waitForChange(list, std::chrono::hours(24)))
//     balanceOver(*list);
//
// A thread follows the list through node failures and restores, and never replaces it with an older one. In
// an outage the watch keeps the last list, and keeps trying.
//
// The watch receives only the changes, and applies them to the memory of an earlier list that the program has
// released. It copies all instances only if the program still has the list before the newest one.
#pragma once

#include <clusterkit/services.hpp>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace clusterkit {

// ServiceWatch is thread-safe. In the child of a fork(), the first call reads the list again and starts a new
// thread, and throws ClientError if that fails.
class ServiceWatch {
 public:
  // A list never changes, and may outlive the watch. It is sorted by node and then by id.
  using List = std::shared_ptr<const std::vector<Service>>;

  // Reads the passing instances that have all of `tags`. Throws ClientError if that fails.
  ServiceWatch(const std::vector<std::string>& addresses, const std::string& name,
               const std::vector<std::string>& tags = {}, const ClientOptions& client = {});
  // Acts as stop(), and waits until the calls of waitForChange() on other threads have returned.
  ~ServiceWatch();
  ServiceWatch(const ServiceWatch&) = delete;
  ServiceWatch& operator=(const ServiceWatch&) = delete;

  // Returns the newest known list, which is never null. Sends no request.
  List instances() const;
  // Returns the newest list as soon as its content differs from `known`, or at once if `known` is null.
  // Returns null if `wait` elapses first.
  List waitForChange(const List& known, Duration wait) const;
  // Returns the time since a quorum confirmed the list, or Duration::max() if none has yet. In a healthy
  // cluster, an unchanged list is confirmed every 5 seconds.
  Duration age() const;
  // Returns the error of the latest request, or nullopt if that has succeeded.
  std::optional<ClientError> lastError() const;
  // Stops following the list. The current and all later calls of waitForChange() return null immediately.
  void stop();

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
