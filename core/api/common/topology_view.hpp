// Nodes and partitions as JSON, and a cache for the requests that must stay fast whatever the size of the map.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "api/common/backends.hpp"
#include "base/json_text.hpp"
#include "http/common/message.hpp"

namespace clusterkit::http {

struct CachedBody {
  Bytes bytes;
  std::string etag;  // of the content: equal on all nodes for equal content, another for every change
};

// TopologyCache belongs to one HTTP loop. `api` must outlive it.
class TopologyCache {
 public:
  explicit TopologyCache(const StateReader& api) : api_(api) {}

  // Counts the partitions whose primary is up, once for each topology.
  std::uint32_t livePrimaries(const ClusterState& state);
  // Adds "partition":…,"epoch":…,"primary":Node,"replicas":[Node], without braces.
  void appendOwners(std::string& out, const ClusterState& state, PartitionId partition);

 private:
  void forgetIfChanged(const ClusterState& state);

  const StateReader& api_;
  LogIndex index_;
  Epoch epoch_;
  ClusterId cluster_;
  std::shared_ptr<const Membership> membership_;
  std::unordered_map<MemberId, std::string> nodes_;  // each as JSON
  std::optional<std::uint32_t> livePrimaries_;
};

// "leader", "voter", "learner", "follower" where nobody votes, or "" for a member that consensus does not know.
std::string_view roleOf(const Membership& membership, MemberId member);
std::string nodeJson(const NodeRecord& node, const Membership& membership);
// With handoff = safe: which owners have everything (`whole`), which copy (`filling`, with the order that a report
// names), and who has to come back before anybody can serve (`waits_for`).
void writeCopies(JsonText& json, const ClusterState& state, PartitionId partition);
void writeStores(JsonText& json, const ClusterState& state);  // "stores"
// The Go library's clients keep a map for 30 s, and some need two owners. So the map that they read also lists
// the owners that catch up after a restart.
enum class Replicas : std::uint8_t { Listed, AlsoReturning };
std::string partitionJson(const ClusterState& state, PartitionId partition,
                          Replicas replicas = Replicas::Listed);

// As of RFC 9110 section 13.1.2, by weak comparison.
bool matchesEtag(std::string_view ifNoneMatch, std::string_view etag);
// The body, or 304 when the client has it already.
Response cachedResponse(const CachedBody& body, std::string_view ifNoneMatch);
Response cachedResponse(const CachedBody& body, const Request& request);

}  // namespace clusterkit::http
