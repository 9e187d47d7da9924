// A store's connection to its node, which is in the same process or reached by HTTP.
#pragma once

#include <clusterkit/sharded_store.hpp>

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "clients/cpp/sharding/ownership.hpp"
#include "clients/cpp/sharding/store_ports.hpp"

namespace clusterkit {

// NodeLink may be called from any thread, and its callbacks run on any thread, possibly inside the call. Each
// `onDone` is called once, unless the link is destroyed first.
class NodeLink {
 public:
  using MapListener = std::function<void(const OwnershipMap&)>;
  // If `done` is false, `reason` says why.
  using Done = std::function<void(bool done, const std::string& reason)>;

  virtual ~NodeLink() = default;
  virtual MemberId self() const = 0;
  // Passes the current map to `onMap`, and then each newer one. Call it once, before the requests below.
  virtual void follow(MapListener onMap) = 0;
  virtual std::optional<ClusterNode> nodeOf(MemberId member) const = 0;

  // These three work like their namesakes in StorePorts. Before one of them reports `done`, `onMap` has
  // received a map that includes its result.
  virtual void report(StoreReport report, Done onDone) = 0;
  virtual void refresh(Done onDone) = 0;
  virtual void catchUp(Duration limit, Done onDone) = 0;

  // Asks whether the node regards its store as in sync. Unlike the store, it knows of partitions that are
  // about to arrive.
  virtual void confirmInSync(Done onDone) = 0;
  virtual void heartbeat(std::uint64_t run) = 0;
  // Returns the node's log, or for a node in another process a log on standard error.
  virtual Log& log() = 0;
};

// Connects to the node at `address`, such as "127.0.0.1:8080". Throws StoreError if no node responds there,
// or if it rejects the credentials in `options`.
std::unique_ptr<NodeLink> linkBeside(const std::string& address, const StoreOptions& options);

}  // namespace clusterkit
