// The lease that lets a client name its local node as a primary, and the timing of the polls that renew it.
//
// The cluster marks a silent node as suspect, and replaces its primaries one lease later. A response that
// shows the node as suspect does not renew its lease, so that lease expires before a successor begins.
#pragma once

#include <clusterkit/types.hpp>
#include <map>
#include <optional>
#include <string>

#include "clients/cpp/client/topology.hpp"

namespace clusterkit {

// PrimaryLease is a value that belongs to one version of the map. It has all nodes' leases, because the
// client may learn late which node is the local one. Its times are on CLOCK_BOOTTIME. Until the first
// renewal, no node needs a lease.
class PrimaryLease {
 public:
  static constexpr Duration kMinWait = std::chrono::milliseconds(50);
  // A node that grants less than this lags behind the cluster.
  static constexpr Duration kMinGood = std::chrono::milliseconds(400);
  // An idle node may grant less than this, which would not outlast an election.
  static constexpr Duration kMinFirst = std::chrono::seconds(1);

  // While the ID is empty, every node counts as the local one.
  void setLocalNode(std::string id) { localNode_ = std::move(id); }
  // Records a response after it has been applied to `map`. The lease counts from `sentAt`, the start of the
  // request, because the response may have been delayed. Returns false if another node should be tried.
  bool renew(MonotonicTime sentAt, const http::ClientAnswer& response, const Topology& map);

  // Returns false if `primary` is the local node, and its lease has expired.
  bool permits(const std::string& primary, MonotonicTime now) const;
  // Returns true if so little of the lease is left that a first read should be repeated.
  bool isShort(MonotonicTime now) const { return end_ && *end_ - now < kMinFirst; }

  // Returns how long a poll waits for changes. Polls become more frequent as the lease runs out.
  Duration wait(Duration usual, MonotonicTime now) const;
  // Returns how much longer the response may take. A silent node is abandoned in time to try another one.
  // Once the lease has expired, a slow response is better than none.
  Duration grace(Duration usual, MonotonicTime now) const;

 private:
  MonotonicTime endOf(const std::string& node) const;

  std::string localNode_;
  // This applies to all nodes but the failing ones. It is empty if primaries need no lease.
  std::optional<MonotonicTime> end_;
  // These nodes are suspect or down.
  std::map<std::string, MonotonicTime> failingEnds_;
};

}  // namespace clusterkit
