// The answers that depend only on nodes, owners and roles, written once per topology and shared by all who
// ask. HTTP loop only.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "api/common/backends.hpp"
#include "base/json_text.hpp"
#include "http/common/ip_format.hpp"
#include "http/common/message.hpp"

namespace clusterkit::http {

struct CachedBody {
  Bytes bytes;
  std::string etag;  // of the content: equal on all nodes for equal content, another for every change
};

class TopologyView {
 public:
  // Reads `state` and `membership` now and keeps neither. `ipFormat` is for cluster() alone.
  TopologyView(const ClusterState& state, const Membership& membership,
               IpFormat ipFormat = IpFormat::Address);

  const CachedBody& cluster() const { return cluster_; }
  const CachedBody& partitions() const { return partitions_; }
  const Bytes& partitionStats() const { return stats_; }
  std::uint32_t livePrimaries() const { return livePrimaries_; }
  // Adds "partition":…,"epoch":…,"primary":Node,"replicas":[Node], without braces. `state` is the one of this
  // view.
  void appendOwners(std::string& out, const ClusterState& state, PartitionId partition) const;

 private:
  CachedBody cluster_;
  CachedBody partitions_;
  Bytes stats_;
  std::unordered_map<MemberId, std::string> nodes_;  // each as JSON
  std::uint32_t livePrimaries_ = 0;
};

// Makes a new view when the topology has changed.
class TopologyCache {
 public:
  explicit TopologyCache(const StateReader& api, IpFormat ipFormat = IpFormat::Address)
      : api_(api), ipFormat_(ipFormat) {}
  const TopologyView& of(const ClusterState& state);

 private:
  const StateReader& api_;
  const IpFormat ipFormat_;
  std::unique_ptr<const TopologyView> view_;
  LogIndex index_;
  Epoch epoch_;
  ClusterId cluster_;
  std::shared_ptr<const Membership> membership_;
};

// "leader", "voter", "learner", "follower" where nobody votes, or "" for a member that consensus does not know.
std::string_view roleOf(const Membership& membership, MemberId member);
std::string nodeJson(const NodeRecord& node, const Membership& membership);
// With handoff = safe: which owners have everything (`whole`), which copy (`filling`, with the order that a report
// names), and who has to come back before anybody can serve (`waits_for`).
void writeCopies(JsonText& json, const ClusterState& state, PartitionId partition);
void writeStores(JsonText& json, const ClusterState& state);  // "stores"
std::string partitionJson(const ClusterState& state, PartitionId partition);

// As of RFC 9110 section 13.1.2, by weak comparison.
bool matchesEtag(std::string_view ifNoneMatch, std::string_view etag);
// The body, or 304 when the client has it already.
Response cachedResponse(const CachedBody& body, const Request& request);

}  // namespace clusterkit::http
