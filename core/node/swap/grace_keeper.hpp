// Keeps a node's partitions assigned to it while it is offline to copy its store.
#pragma once

#include <future>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "config/settings.hpp"
#include "join/peer_client.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

// For as long as it exists, a GraceKeeper asks the other nodes to restart this node's grace period. It does
// so on its own thread. If no node agrees, it logs that once and continues.
class GraceKeeper {
 public:
  // `peers` are HTTP addresses, which are tried before the seeds. `log` must outlive the object.
  GraceKeeper(const Settings& settings, http::ClientAccess access, std::vector<std::string> peers, Log& log);
  ~GraceKeeper();
  GraceKeeper(const GraceKeeper&) = delete;
  GraceKeeper& operator=(const GraceKeeper&) = delete;

 private:
  void run(const NodeId& node, const std::vector<std::string>& peers, Log& log) const;

  const PeerClient client_;
  const std::shared_ptr<http::AbortSwitch> abort_ = std::make_shared<http::AbortSwitch>();
  std::promise<void> stop_;
  const std::future<void> stopped_ = stop_.get_future();
  std::thread thread_;
};

}  // namespace clusterkit
