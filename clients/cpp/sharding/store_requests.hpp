// Requests to the stores beside other nodes: over HTTP, or as the application sends them. A node that does not answer
// holds up only what goes to it.
#pragma once

#include <clusterkit/sharded_store.hpp>
#include <map>
#include <memory>
#include <mutex>

#include "http/client/http_client.hpp"
#include "runtime/workers.hpp"

namespace clusterkit {

class StoreRequests {
 public:
  using Replied = std::function<void(std::optional<std::string>)>;

  explicit StoreRequests(const StoreOptions& options);
  ~StoreRequests();

  // The answer comes once, on another thread, unless this object is destroyed before. [any]
  void send(const ClusterNode& to, std::string request, Replied replied);

 private:
  // To one node: a few threads, each with a connection while it is in use.
  struct Lane {
    std::mutex mutex;
    std::vector<std::unique_ptr<http::HttpClient>> idle;  // guarded by mutex
    ThreadWorkers workers{{.threads = 4, .queued = 4096}};
  };

  std::optional<std::string> ask(Lane& lane, const ClusterNode& to, const std::string& request) const;
  std::optional<std::string> post(Lane& lane, const std::string& address, const std::string& request) const;

  const StoreOptions options_;
  const std::shared_ptr<const http::ClientAccess> access_;  // null: the stores speak no TLS
  const std::shared_ptr<http::AbortSwitch> abort_ = std::make_shared<http::AbortSwitch>();
  std::mutex mutex_;
  std::map<std::string, std::unique_ptr<Lane>> lanes_;  // by node id; guarded by mutex_
};

}  // namespace clusterkit
