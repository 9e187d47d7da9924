// What nodes ask each other by HTTP, before or beside the transport. With the cluster's secret a node proves that it
// knows it, and believes only answers that prove the same. [any]
#pragma once

#include <memory>
#include <stdexcept>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/published.hpp"
#include "http/client/http_client.hpp"
#include "join/peer_auth.hpp"
#include "join/peer_status.hpp"

namespace clusterkit {

struct JoinAcceptance {
  ClusterId cluster;
  std::uint32_t nodes = 0;
  std::vector<Peer> members;  // whom to accept messages from
};
struct JoinRefusal {
  enum class Kind { NoAnswer, Refused, Removed };  // Removed: this member was taken out for good
  Kind kind = Kind::NoAnswer;
  std::string reason;
};

// A node answers that does not belong to this one's cluster, or not yet.
struct Stranger : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct NobodyThere {
  std::string reason;
  bool isStranger = false;  // a node answers, and one of the two lacks the other's secret
};

// GETs to one node over one connection, within the ten seconds for which a challenge is good. One thread at a time.
class PeerReader {
 public:
  PeerReader(std::unique_ptr<http::HttpClient> client, http::ClusterSecrets secrets)
      : client_(std::move(client)), secrets_(std::move(secrets)) {}

  // Throws ClientError, and Stranger for a response that does not prove the secret.
  http::ClientAnswer get(const std::string& target, const http::ClientTimeouts& timeouts);

 private:
  std::unique_ptr<http::HttpClient> client_;
  http::ClusterSecrets secrets_;
  std::string challenge_;
};

class PeerClient {
 public:
  PeerClient(http::ClientAccess access, http::ClusterSecrets secrets);

  // [any, one thread at a time] Counts from the next question on.
  void change(http::ClientAccess access, http::ClusterSecrets secrets);

  // Each call blocks for some seconds at most, less when `abort` is thrown.
  // `body` is that of POST /join.
  std::variant<JoinAcceptance, JoinRefusal> askToJoin(const std::string& address, const std::string& body,
                                                      std::shared_ptr<const http::AbortSwitch> abort) const;
  // Who is there?
  std::variant<ScannedPeer, NobodyThere> lookAt(const std::string& address, const Asker& asker,
                                                std::shared_ptr<const http::AbortSwitch> abort) const;
  // Does not block. Throws std::invalid_argument for what is no address.
  PeerReader readerOf(const std::string& address, std::shared_ptr<const http::AbortSwitch> abort) const;

 private:
  struct Means {
    std::shared_ptr<const http::ClientAccess> access;
    http::ClusterSecrets secrets;
  };
  static std::unique_ptr<const Means> meansOf(http::ClientAccess access, http::ClusterSecrets secrets);
  Means means() const { return *means_.read(); }

  Published<Means> means_;
};

}  // namespace clusterkit
