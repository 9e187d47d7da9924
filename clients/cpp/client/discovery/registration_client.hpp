// What the registrations of a process share if they have the same addresses and ClientOptions.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "clients/cpp/client/connections.hpp"
#include "clients/cpp/client/discovery/report_timer.hpp"

namespace clusterkit {

// This says which requests of an instance may only go to the first address.
enum class AtFirstAddress : std::uint8_t { Everything, Registration, Nothing };

// InstanceConnections carries the requests of instances. Any thread may use it.
struct InstanceConnections {
  InstanceConnections(const std::vector<std::string>& addresses, const Access& access, AtFirstAddress tied);
  // Shares the connections of `other`, as the same constructor of Connections does.
  InstanceConnections(const InstanceConnections& other, const std::shared_ptr<http::AbortSwitch>& abort);

  void abort();

  Connections reports;  // These also carry the deregistrations.
  Connections registrations;
};

// Instances that are tied to the first address in different ways get different clients, so that requests
// which hang there do not hold up the others. The child of a fork must not use or destroy an inherited one.
class RegistrationClient {
 public:
  // Returns the process's client for these arguments. It may check by `until` that the cluster at the
  // addresses is still that client's. Throws ClientError if an address or option is invalid. Any thread may
  // call it.
  static std::shared_ptr<RegistrationClient> of(const std::vector<std::string>& addresses,
                                                const ClientOptions& options, AtFirstAddress tied,
                                                MonotonicTime until);

  RegistrationClient(const std::vector<std::string>& addresses, const Access& access, AtFirstAddress tied)
      : connections_(addresses, access, tied) {}
  // The timer must have no tasks any more.
  ~RegistrationClient() { timer_->stop(); }
  RegistrationClient(const RegistrationClient&) = delete;
  RegistrationClient& operator=(const RegistrationClient&) = delete;

  InstanceConnections& connections() { return connections_; }
  ReportTimer& timer() { return *timer_; }

 private:
  InstanceConnections connections_;
  const std::shared_ptr<ReportTimer> timer_ = std::make_shared<ReportTimer>();
};

}  // namespace clusterkit
