// The node that a store stands beside: in the same process, or reached by HTTP.
#pragma once

#include <clusterkit/sharded_store.hpp>

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "clients/cpp/sharding/ownership.hpp"
#include "clients/cpp/sharding/store_ports.hpp"
#include "os/random.hpp"

namespace clusterkit {

// Any thread may call, and answers come on any thread. An answer comes once, unless this object ends before.
class NodeLink {
 public:
  using News = std::function<void(const OwnershipMap&)>;
  // `reason` says why not.
  using Told = std::function<void(bool done, const std::string& reason)>;

  virtual ~NodeLink() = default;
  virtual MemberId self() const = 0;
  // From now on `news` gets every map that is newer than the last, first the present one. Once.
  virtual void follow(News news) = 0;
  virtual std::optional<ClusterNode> nodeOf(MemberId member) const = 0;

  // Before each of these answers with `done`, `news` has had a map with everything that it was about.
  virtual void report(StoreReport report, Told told) = 0;
  virtual void refresh(Told told) = 0;
  virtual void catchUp(Duration limit, Told told) = 0;

  virtual void heartbeat(std::uint64_t run) = 0;
  virtual Log& log() = 0;  // the node's, or standard error
};

// The Idempotency-Key of a start below feature level 2. Tried again, it is the same start, or all copies would begin
// anew. Its outcome is remembered with the key, so the start after that has another one. [any]
class StartKey {
 public:
  // Empty for all other reports.
  std::string of(const StoreReport& report) const {
    const auto* start = std::get_if<StartStore>(&report);
    if (start == nullptr || start->run != 0) return {};
    return "store-start/" + hex64(store_) + "/" + std::to_string(outcomes_);
  }
  void decided() { ++outcomes_; }

 private:
  const std::uint64_t store_ = random64();
  std::atomic<unsigned> outcomes_{0};
};

// "127.0.0.1:8080". Throws StoreError when nothing answers there, or not to these options.
std::unique_ptr<NodeLink> linkBeside(const std::string& address, const StoreOptions& options);

}  // namespace clusterkit
