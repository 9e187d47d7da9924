#include "join/peer_auth.hpp"

#include <algorithm>
#include <initializer_list>

#include "base/sha256.hpp"
#include "base/text.hpp"

namespace clusterkit::http {
namespace {

// Requests and responses use different derived keys, so a proof for one is never valid for the other.
constexpr std::string_view kRequestLabel = "clusterkit question", kResponseLabel = "clusterkit answer";

// Each part is prefixed with its length, so different lists never give the same text.
std::string joinedParts(std::initializer_list<std::string_view> parts) {
  std::string all;
  for (const std::string_view part : parts) all.append(std::to_string(part.size())).append(":").append(part);
  return all;
}

// HTTP does not keep the blanks around a header's value.
std::string textOf(const SignedRequest& request) {
  return joinedParts({nameOf(request.method), request.target, trimmed(request.asker), request.nonce,
                      request.challenge, sha256(request.body)});
}

std::string textOf(const SignedResponse& response) {
  return joinedParts({response.to, std::to_string(response.status), sha256(response.body)});
}

std::string proofOf(const std::string& secret, std::string_view purpose, const std::string& text) {
  return hexOfBytes(hmac(hmac(secret, purpose), text));
}

std::string proofsOf(const ClusterSecrets& secrets, std::string_view purpose, const std::string& text) {
  std::string proofs;
  for (const std::string& secret : secrets)
    proofs.append(proofs.empty() ? "" : ",").append(proofOf(secret, purpose, text));
  return proofs;
}

// Compares in constant time, wherever the texts differ.
bool isSame(std::string_view a, std::string_view b) {
  unsigned difference = a.size() == b.size() ? 0 : 1;
  for (std::size_t i = 0; i < std::min(a.size(), b.size()); ++i)
    difference |= static_cast<unsigned>(a[i] ^ b[i]);
  return difference == 0;
}

bool isProved(const ClusterSecrets& secrets, std::string_view proofs, std::string_view purpose,
              const std::string& text) {
  const std::vector<std::string> given = splitTrimmed(proofs, ',');
  bool proved = false;
  for (const std::string& secret : secrets) {
    const std::string wanted = proofOf(secret, purpose, text);
    for (const std::string& proof : given) proved = isSame(proof, wanted) || proved;
  }
  return proved;
}

}  // namespace

std::string proofsOf(const ClusterSecrets& secrets, const SignedRequest& request) {
  return proofsOf(secrets, kRequestLabel, textOf(request));
}

std::string proofsOf(const ClusterSecrets& secrets, const SignedResponse& response) {
  return proofsOf(secrets, kResponseLabel, textOf(response));
}

bool isProved(const ClusterSecrets& secrets, std::string_view proofs, const SignedRequest& request) {
  return isProved(secrets, proofs, kRequestLabel, textOf(request));
}

bool isProved(const ClusterSecrets& secrets, std::string_view proofs, const SignedResponse& response) {
  return isProved(secrets, proofs, kResponseLabel, textOf(response));
}

// A challenge looks like "0000000000012ab4.…": its time in milliseconds, and an HMAC of that time.
std::string Challenges::at(MonotonicTime now) const {
  const auto age = std::chrono::duration_cast<std::chrono::milliseconds>(now.time_since_epoch());
  const std::string time = hex64(static_cast<std::uint64_t>(age.count()));
  return time + "." + hexOfBytes(hmac(key_, time));
}

bool Challenges::isValid(std::string_view challenge, MonotonicTime now) const {
  const std::string_view time = challenge.substr(0, challenge.find('.'));
  const auto made = parseHex64(time);
  if (!made || !isSame(challenge, std::string(time) + "." + hexOfBytes(hmac(key_, time)))) return false;
  const auto age = now.time_since_epoch() - std::chrono::milliseconds(static_cast<std::int64_t>(*made));
  return age <= kValidFor;
}

}  // namespace clusterkit::http
