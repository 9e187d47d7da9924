// This node's API as a source of the diagnosis: requests go to the handlers without a socket, and past the access gate.
// One thread at a time.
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
  // `routes` belongs to no server. `cluster` outlives this object.
  OwnRoutes(const Cluster& cluster, std::unique_ptr<RequestHandler> routes,
            std::shared_ptr<const AbortSwitch> abort)
      : cluster_(cluster), routes_(std::move(routes)), abort_(std::move(abort)) {}

  // 504 when the node's loop or the leader takes too long. Throws ExchangeError once `abort` is thrown.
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
  std::map<std::string, JsonBody> parsed_;  // large bodies
};

}  // namespace clusterkit::http
