#include "join/peer_auth_filter.hpp"

#include <utility>

namespace clusterkit::http {
namespace {

std::string_view valueOf(const Request& request, const char* header) {
  const std::string* value = request.headers.find(header);
  return value != nullptr ? std::string_view(*value) : std::string_view();
}

std::string targetOf(const Request& request) {
  return request.query.empty() ? request.path : request.path + "?" + request.query;
}

}  // namespace

void PeerAuthFilter::setSecrets(ClusterSecrets secrets) {
  secrets_.publish(std::make_unique<const ClusterSecrets>(std::move(secrets)));
}

bool PeerAuthFilter::admits(const Request& request, Responder& responder) const {
  const auto secrets = secrets_.read();
  if (secrets->empty()) return true;
  const std::string target = targetOf(request), proofs(valueOf(request, kProofHeader));
  const SignedRequest signedRequest{.method = request.method,
                                    .target = target,
                                    .asker = valueOf(request, kAskerHeader),
                                    .body = request.body,
                                    .nonce = valueOf(request, kNonceHeader),
                                    .challenge = valueOf(request, kChallengeHeader)};
  if (signedRequest.nonce.empty()) {
    refused_(request, "it has no cluster.secret_file");
    responder.respond(challenge("this cluster has a secret: set cluster.secret_file"));
    return false;
  }
  if (proofs.empty() || !challenges_.isValid(signedRequest.challenge, std::chrono::steady_clock::now())) {
    responder.respond(challenge("prove that you know the secret of this cluster"));
    return false;
  }
  if (!isProved(*secrets, proofs, signedRequest)) {
    refused_(request, "it has another secret in cluster.secret_file");
    responder.respond(challenge("this cluster has another secret in cluster.secret_file"));
    return false;
  }
  responder.beforeAnswer([own = *secrets, proofs](Response& response) {
    response.with(kProofHeader, proofsOf(own, SignedResponse{proofs, response.status, response.body.view()}));
  });
  return true;
}

Response PeerAuthFilter::challenge(std::string message) const {
  Response response = errorResponse({ErrorCode::unauthorized, std::move(message), Applied::no});
  response.with(kChallengeHeader, challenges_.at(std::chrono::steady_clock::now()));
  return response;
}

}  // namespace clusterkit::http
