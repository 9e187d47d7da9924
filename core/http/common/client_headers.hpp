// The headers with which clients and nodes make sure that they mean the same cluster and the same path.
// docs/reference/http.md specifies them.
#pragma once

#include <cstddef>

namespace clusterkit::http {

// In a response, this is the id of the node's cluster. In a request, it is the id that the client expects.
inline constexpr const char* kClusterHeader = "X-ClusterKit-Cluster";
// This is the highest log index that the client has seen under that id.
inline constexpr const char* kSeenIndexHeader = "X-ClusterKit-Seen-Index";
// A request with this header gets the addresses of up to kMaxListedMembers live nodes in the same header.
inline constexpr const char* kMembersHeader = "X-ClusterKit-Members";
inline constexpr std::size_t kMaxListedMembers = 8;
// This is how many milliseconds a response may lag behind the cluster, or "unknown".
inline constexpr const char* kAgeHeader = "X-ClusterKit-Age-Ms";
// A map's primaries may act for this many milliseconds after the request has arrived, unless the map shows
// them as suspect or down. Without this header they need no lease.
inline constexpr const char* kLeaseHeader = "X-ClusterKit-Lease-Ms";
// This is the percent-encoded ID of the node that has sent a map.
inline constexpr const char* kNodeHeader = "X-ClusterKit-Node";
// This is the path as the client has sent it, without the prefix of a proxy.
inline constexpr const char* kPathHeader = "X-ClusterKit-Path";
// This identifies the process that registers an instance, reports for it, or deregisters it.
inline constexpr const char* kRunHeader = "X-ClusterKit-Run";
// A health check that was registered from another machine sends this header. Its request comes from a node's
// address, but must not get the trust that this address has.
inline constexpr const char* kRemoteCheckHeader = "X-ClusterKit-Remote-Check";
// A watch with this header gets a cursor in each item after which the watcher's keys are consistent.
inline constexpr const char* kCursorsHeader = "X-ClusterKit-Cursors";

}  // namespace clusterkit::http
