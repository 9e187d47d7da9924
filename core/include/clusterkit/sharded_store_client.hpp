// A client that reads and writes directly at all owners of a key. It gives the same guarantees as
// ShardedStore (sharded_store.hpp), and works with stores that serve requests at `path`. It needs no embedded
// node.
//
//   clusterkit::ShardedStoreClient client({"127.0.0.1:8080", "127.0.0.1:8081"}, {.service = "kv"});
//   client.set("user:1", "Ann");
//
// Only one thread may use a client at a time. A call throws StoreError if the owners do not respond in time.
#pragma once

#include <clusterkit/sharded_store.hpp>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace clusterkit {

struct ShardedStoreClientOptions {
  std::string service;  // the stores' service name, as in StoreOptions
  std::string path = "/clusterkit/store";
  Duration timeout = std::chrono::seconds(10);
  // The token and TLS files for requests to the nodes, as in ClientOptions.
  std::string token = {}, tokenFile = {}, authorities = {}, certificate = {}, key = {};
  // If true, requests to the stores also use TLS with the same files. They never carry the token.
  bool https = false;
  // The id of the cluster, as in ClientOptions. If empty, the client keeps to the first one that responds.
  std::string clusterId = {};
};

class ShardedStoreClient {
 public:
  // Takes the HTTP addresses of one or more nodes. Any of them can provide the partition map.
  ShardedStoreClient(std::vector<std::string> nodes, ShardedStoreClientOptions options);
  ~ShardedStoreClient();
  ShardedStoreClient(const ShardedStoreClient&) = delete;
  ShardedStoreClient& operator=(const ShardedStoreClient&) = delete;

  void set(const std::string& key, const std::string& bytes);
  void remove(const std::string& key);
  std::optional<std::string> get(const std::string& key);

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
