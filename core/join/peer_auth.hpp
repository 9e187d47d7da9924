// How two nodes show each other that they know the cluster's secret, which itself is never sent. Pure.
//
//   asks                                  answers
//   nonce                            ->
//                                    <-   challenge
//   question, challenge, proof       ->
//                                    <-   answer, proof
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "clusterkit/types.hpp"
#include "http/common/message.hpp"

namespace clusterkit::http {

inline constexpr const char* kNonceHeader = "X-ClusterKit-Nonce";          // of the one who asks
inline constexpr const char* kChallengeHeader = "X-ClusterKit-Challenge";  // of the one who answers
inline constexpr const char* kProofHeader = "X-ClusterKit-Proof";  // one for each secret that the sender has

// The newest first. More than one while the cluster changes its secret; none: everybody is believed.
using ClusterSecrets = std::vector<std::string>;

struct MemberQuestion {
  Method method = Method::get;
  std::string_view target = {};  // with its query
  std::string_view asker = {};   // kAskerHeader
  std::string_view body = {};
  std::string_view nonce = {}, challenge = {};
};
struct MemberAnswer {
  std::string_view to;  // the proofs of its question, which no other question has
  int status = 0;
  std::string_view body;
};

// Values of kProofHeader.
std::string proofsOf(const ClusterSecrets& secrets, const MemberQuestion& question);
std::string proofsOf(const ClusterSecrets& secrets, const MemberAnswer& answer);

// Whether one of the proofs was made with one of the secrets.
bool isProved(const ClusterSecrets& secrets, std::string_view proofs, const MemberQuestion& question);
bool isProved(const ClusterSecrets& secrets, std::string_view proofs, const MemberAnswer& answer);

// Makes a proof worthless soon after it was sent. The challenges themselves say how old they are, so nobody has to
// remember them. [any]
class Challenges {
 public:
  static constexpr std::chrono::seconds kGoodFor{10};

  explicit Challenges(std::string key) : key_(std::move(key)) {}  // random, and of this process only
  std::string at(MonotonicTime now) const;
  bool isGood(std::string_view challenge, MonotonicTime now) const;

 private:
  const std::string key_;
};

}  // namespace clusterkit::http
