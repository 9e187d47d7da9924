// The challenge-response protocol by which two nodes prove that they know the cluster's secret, without
// sending it. Everything is pure.
//
//   client                                server
//   nonce                            ->
//                                    <-   challenge
//   request, challenge, proof        ->
//                                    <-   response, proof
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "clusterkit/types.hpp"
#include "http/common/message.hpp"

namespace clusterkit::http {

inline constexpr const char* kNonceHeader = "X-ClusterKit-Nonce";          // The client chooses the nonce.
inline constexpr const char* kChallengeHeader = "X-ClusterKit-Challenge";  // The server issues the challenge.
// This header has one proof for each of the sender's secrets.
inline constexpr const char* kProofHeader = "X-ClusterKit-Proof";

// The newest secret comes first. There are several while the secret is being rotated. With none, nodes do not
// authenticate.
using ClusterSecrets = std::vector<std::string>;

// SignedRequest holds the parts of a request that a proof covers.
struct SignedRequest {
  Method method = Method::get;
  std::string_view target = {};  // The target includes the query string.
  std::string_view asker = {};   // This is the value of kAskerHeader.
  std::string_view body = {};
  std::string_view nonce = {}, challenge = {};
};
// SignedResponse holds the parts of a response that a proof covers.
struct SignedResponse {
  std::string_view to;  // These are the request's proofs, which tie the response to that one request.
  int status = 0;
  std::string_view body;
};

// These return the value for kProofHeader.
std::string proofsOf(const ClusterSecrets& secrets, const SignedRequest& request);
std::string proofsOf(const ClusterSecrets& secrets, const SignedResponse& response);

// These return true if one of the proofs was made for this message with one of the secrets.
bool isProved(const ClusterSecrets& secrets, std::string_view proofs, const SignedRequest& request);
bool isProved(const ClusterSecrets& secrets, std::string_view proofs, const SignedResponse& response);

// Challenges makes a proof expire soon after it was sent. A challenge contains its own signed time, so the
// server need not store it. The class is immutable and thread-safe.
class Challenges {
 public:
  static constexpr std::chrono::seconds kValidFor{10};

  // `key` must be random, and known only to this process.
  explicit Challenges(std::string key) : key_(std::move(key)) {}
  // Issues a challenge.
  std::string at(MonotonicTime now) const;
  // Returns true if the challenge was issued with this key, at most kValidFor ago.
  bool isValid(std::string_view challenge, MonotonicTime now) const;

 private:
  const std::string key_;
};

}  // namespace clusterkit::http
