// Checks that a caller is still authorized, because tokens expire or are revoked while a stream or a long
// poll continues.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "api/common/router.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit::http {

// Returns the token record for `by`, a value of Call::by. Returns null if there is none, as for an
// unauthenticated client or the node's operator.
const AccessToken* tokenOf(std::string_view by, const ClusterState& state);

// A copyable value that remembers the caller and the permission of one request. Any thread may use it.
class StreamAuthorization {
 public:
  // `by` is Call::by of a request that was admitted because of `rule`.
  StreamAuthorization(std::string_view by, const ClusterState& state, AccessRule rule);
  StreamAuthorization(const Call& call, const ClusterState& state);

  bool holds(const ClusterState& state) const { return whyEnded(state).empty(); }
  // Throws RequestError 401 with the cause, unless holds().
  void require(const ClusterState& state) const;

 private:
  enum class Kind : std::uint8_t { Everybody, Token, Operator };

  std::string whyEnded(const ClusterState& state) const;

  std::string by_;
  AccessRule rule_;
  Kind kind_;
  std::string secretHash_;  // This is the secret that the caller has shown.
  // The expiry of the client's certificate; the maximum if there is none.
  std::chrono::sys_seconds ends_ = std::chrono::sys_seconds::max();
};

}  // namespace clusterkit::http
