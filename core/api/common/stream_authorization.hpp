// Whether somebody who was let in may go on: tokens end, and are revoked, while a stream goes on.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "api/common/router.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit::http {

// Of Call::by. Null: who asks has the rules of everybody, or is the operator of the node.
const AccessToken* tokenOf(std::string_view by, const ClusterState& state);

class StreamAuthorization {
 public:
  // `by`: as in Call, of a request that was let in because of this rule.
  StreamAuthorization(std::string_view by, const ClusterState& state, AccessRule rule);
  StreamAuthorization(const Call& call, const ClusterState& state)
      : StreamAuthorization(call.by, state, call.rule.value_or(AccessRule())) {
    ends_ = call.request.certificateEnds;
  }

  bool holds(const ClusterState& state) const;
  void require(const ClusterState& state) const;  // throws RequestError 401 unless it holds

 private:
  enum class Kind : std::uint8_t { Everybody, Token, Operator };

  std::string by_;
  AccessRule rule_;
  Kind kind_;
  std::string secretHash_;  // of a token: one that took its name is another one
  std::chrono::sys_seconds ends_ = std::chrono::sys_seconds::max();  // of the client's certificate
};

}  // namespace clusterkit::http
