// What a client has learned about its cluster: the id, the highest log index, the members, and which nodes
// are silent or use TLS. All connections of one client share it through their ClientAccess.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "http/client/http_client.hpp"

namespace clusterkit::http {

// Any thread may use a ClusterMemory, and so may the child of a fork. Once it knows a cluster, it only
// follows that cluster's restores and recoveries.
class ClusterMemory {
 public:
  // `clusterId` is 16 hex digits, empty for the first cluster that responds, or "any" for a client that names
  // no cluster. Throws std::invalid_argument for anything else.
  explicit ClusterMemory(const std::string& clusterId);

  // From now on, requests ask for the addresses of the members.
  void followMembers();
  // Appends the headers of client_headers.hpp for what is known: the cluster's id and the highest index.
  void addHeaders(std::vector<Header>& request) const;
  // Records that the node responds, and learns the id, the index and the members from the response. It learns
  // nothing from another cluster, or from an error other than 404 and 409.
  void recordResponse(const std::string& address, const ClientAnswer& response);
  // Records that the node has failed to respond now.
  void recordSilence(const std::string& address);
  // Records that a TLS handshake with the node has succeeded.
  void recordTls(const std::string& address);

  // Returns the cluster's id, "any", or an empty string while none is known.
  std::string id() const;
  // Returns the members of the last response that listed any, each as "host:port".
  std::vector<std::string> members() const;
  // Returns when the node last failed to respond, unless it has responded since.
  std::optional<MonotonicTime> silentAt(const std::string& address) const;
  // Returns true if a TLS handshake with the node has ever succeeded.
  bool hasUsedTls(const std::string& address) const;
  // Returns the index of the last response, if that is younger than `maxAge`.
  std::optional<LogIndex> recentIndex(Duration maxAge) const;

 private:
  class Locked;
  bool adopt(ClusterId cluster, LogIndex index);

  const bool acceptsAny_;
  mutable std::mutex mutex_;  // The mutex guards the members below.
  bool followsMembers_ = false;
  ClusterId id_;
  LogIndex highest_, last_;
  MonotonicTime lastAt_;
  std::vector<std::string> members_;
  std::map<std::string, MonotonicTime> silent_;
  std::set<std::string> withTls_;
};

// Returns a copy of `access`, which may be null, with a new memory. Throws like ClusterMemory's constructor.
std::shared_ptr<const ClientAccess> withMemory(const std::shared_ptr<const ClientAccess>& access,
                                               const std::string& clusterId);

}  // namespace clusterkit::http
