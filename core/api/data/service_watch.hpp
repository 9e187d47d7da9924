// Decides what a client that watches a service with `changes=true` has to be sent, and writes that JSON. The
// code is pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "api/common/map_cursor.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit::http {

// A ServiceFilter selects instances of one service. Unlike a ServiceQuery, it owns its strings.
struct ServiceFilter {
  std::string service;
  std::vector<std::string> tags = {};  // They are sorted, and none is repeated.
  NodeId node = {};
  ServiceQuery::Want want = ServiceQuery::Want::All;

  ServiceQuery query() const { return {service, tags, node, want}; }
  // Returns a text that is equal for equal filters, and differs for others.
  std::string key() const;
};

// A ServiceWatch is a copyable value that stands for one request. The states that it is shown must come from
// one node, and must not go back.
class ServiceWatch {
 public:
  // A cursor that was issued for another filter counts as none.
  ServiceWatch(ServiceFilter filter, std::optional<MapCursor> since);

  const std::string& service() const { return filter_.service; }
  bool isAheadOf(const ClusterState& state) const { return since_.isAheadOf(state); }
  // Returns whether the client's list may differ from that of `state`. If only other instances have changed,
  // it moves the cursor past those changes. It looks at a bounded number of changes.
  bool hasNews(const ClusterState& state);
  // Returns whether hasNews() has moved the cursor. The client needs the new one before its own is too old.
  bool hasMoved() const { return hasMoved_; }

  // These describe the response from `state`, which the cursor must not be ahead of.
  bool needsFullList(const ClusterState& state) const;
  bool isLarge(const ClusterState& state) const;
  // Watches with the same key get the same JSON until the service changes.
  std::string responseKey(const ClusterState& state) const;
  std::string json(const ClusterState& state) const;

 private:
  MapCursor cursorAt(const ClusterState& state) const;
  bool isCurrent(const ClusterState& state) const;
  std::vector<InstanceChange> changesIn(const ClusterState& state) const;
  bool hasManyChanges(const ClusterState& state) const;

  ServiceFilter filter_;
  std::string key_;
  std::uint64_t filterHash_;
  MapCursor since_;  // An empty cursor belongs to no cluster.
  bool hasMoved_ = false;
};

}  // namespace clusterkit::http
