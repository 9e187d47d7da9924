// Sends requests to the stores of other nodes.
#pragma once

#include <clusterkit/sharded_store.hpp>
#include <map>
#include <memory>
#include <mutex>

#include "http/client/http_client.hpp"
#include "runtime/workers.hpp"

namespace clusterkit {

// StoreRequests uses HTTP, or the application's StoreOptions::send. Each target node has its own threads, so
// a node that does not respond delays only its own requests. Any thread may use the object.
class StoreRequests {
 public:
  using Replied = std::function<void(std::optional<std::string>)>;

  explicit StoreRequests(const StoreOptions& options);
  ~StoreRequests();

  // Calls `replied` once on another thread, with nothing if the request failed, unless this object is
  // destroyed first. If the node's queue is full, `replied` runs inside this call.
  void send(const ClusterNode& to, std::string request, Replied replied);

 private:
  // A Lane serves one node with a few threads, each of which takes a connection while it sends.
  struct Lane {
    std::mutex mutex;
    std::vector<std::unique_ptr<http::HttpClient>> idle;  // guarded by mutex
    ThreadWorkers workers{{.threads = 4, .queued = 4096}};
  };

  std::optional<std::string> ask(Lane& lane, const ClusterNode& to, const std::string& request) const;
  std::optional<std::string> post(Lane& lane, const std::string& address, const std::string& request) const;

  const StoreOptions options_;
  // This is null if the stores do not use TLS.
  const std::shared_ptr<const http::ClientAccess> access_;
  const std::shared_ptr<http::AbortSwitch> abort_ = std::make_shared<http::AbortSwitch>();
  std::mutex mutex_;
  // The keys are node ids. mutex_ guards the map.
  std::map<std::string, std::unique_ptr<Lane>> lanes_;
};

}  // namespace clusterkit
