// This node's API as a source for the diagnosis. Requests go to the handlers without a socket, and are not
// subject to the access gate. Only one thread at a time may use an object.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "api/common/backends.hpp"
#include "diagnosis/source.hpp"
#include "http/server/request_handler.hpp"

namespace clusterkit::http {

class OwnRoutes final : public diagnosis::Source {
 public:
  // `routes` must not be attached to a server. `cluster` must outlive this object.
  OwnRoutes(const Cluster& cluster, std::unique_ptr<RequestHandler> routes,
            std::shared_ptr<const AbortSwitch> abort)
      : cluster_(cluster), routes_(std::move(routes)), abort_(std::move(abort)) {}

  // Returns 504 if the node loop or the leader takes too long. Throws ExchangeError once `abort` is
  // triggered.
  ClientAnswer get(const std::string& target) override;
  std::string address() const override { return cluster_.local.node().httpAddress; }
  JsonBody parse(const std::string& body) override;

 private:
  struct Plan {
    LogIndex topology;
    MonotonicTime until;
    ClientAnswer answer;
  };

  ClientAnswer handle(const std::string& target);

  const Cluster& cluster_;
  const std::unique_ptr<RequestHandler> routes_;
  const std::shared_ptr<const AbortSwitch> abort_;
  Plan plan_;
  std::map<std::string, JsonBody> parsed_;  // a cache for large bodies
};

}  // namespace clusterkit::http
