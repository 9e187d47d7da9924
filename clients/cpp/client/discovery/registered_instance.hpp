// Sends the requests for the instance of one Registration.
#pragma once

#include <clusterkit/registration.hpp>
#include <initializer_list>
#include <optional>
#include <string>

#include "clients/cpp/client/discovery/registration_client.hpp"
#include "clients/cpp/client/discovery/service_requests.hpp"

namespace clusterkit {

// One thread at a time uses a RegisteredInstance. Its constructor and its requests throw ClientError.
class RegisteredInstance {
 public:
  RegisteredInstance(NewService service, const RegistrationOptions& options);

  AtFirstAddress tied() const;

  // Registers the instance. `maxRounds` is that of NodeRequest.
  void add(InstanceConnections& nodes, ServiceStatus status, MonotonicTime until, std::size_t maxRounds = 0);
  // Reports, and registers the instance again if that is necessary. It does not wait for the end of an
  // outage, so that its thread is free for other instances. Each request has `timeout`.
  void refresh(InstanceConnections& nodes, const ServiceHealth& health, Duration timeout);
  void remove(InstanceConnections& nodes, MonotonicTime until);

 private:
  NodeRequest newRegistration() const;
  std::string atNode(const std::string& separator) const;
  http::ClientAnswer report(Connections& nodes, const ServiceHealth& health, MonotonicTime until,
                            std::initializer_list<int> also);
  bool reportIfKnown(Connections& nodes, const ServiceHealth& health, MonotonicTime until);

  const NewService service_;
  const std::string id_, target_;
  // With this header, the deregistration leaves the instance to other processes that have registered it.
  const http::Header run_;
  const bool clusterWide_;
  Heartbeat heartbeat_;
  bool registered_ = false;
  std::string node_, cluster_;  // These come from the response to the last registration.
  std::optional<NodeRequest> unanswered_;
};

}  // namespace clusterkit
