#include "join/peer_client.hpp"

#include <stdexcept>
#include <utility>

#include "base/json_body.hpp"
#include "base/json_text.hpp"
#include "base/text.hpp"
#include "http/client/cluster_memory.hpp"
#include "http/client/error_response.hpp"
#include "join/join_message.hpp"
#include "os/random.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// The leader waits up to 2 s until it reaches the candidate.
constexpr http::ClientTimeouts kJoinTimeouts{.connect = 1s, .answer = 4s, .whole = 5s};
constexpr http::ClientTimeouts kStatusTimeouts{.connect = 500ms, .answer = 1s, .whole = 2s};

constexpr const char* kStatus = "/v1/status";
constexpr const char* kUnnamed = "unnamed";  // The other node does not record an asker with this name.
constexpr std::size_t kNonceBytes = 16;

// Returns the message of the API's error object, or else the status and the start of the body.
std::string parseRefusalReason(const http::ClientAnswer& response) {
  if (const auto refusal = http::parseErrorResponse(response)) return refusal->message;
  return "status " + std::to_string(response.status) + ": " + response.body.substr(0, 200);
}

struct OtherProgram : UntrustedPeer {
  using UntrustedPeer::UntrustedPeer;
};

struct PeerHttpRequest {
  http::Method method = http::Method::get;
  std::string target = {}, asker = {}, body = {};
};

http::ClientAnswer send(http::HttpClient& client, const PeerHttpRequest& request,
                        std::vector<http::Header> headers = {}) {
  if (!request.asker.empty()) headers.push_back({http::kAskerHeader, request.asker});
  return request.method == http::Method::post ? client.post(request.target, request.body, headers)
                                              : client.get(request.target, headers);
}

// The request is anonymous, so that a node without a secret does not record a peer that will distrust it.
std::string challengeOf(http::HttpClient& client, const std::string& nonce) {
  const http::ClientAnswer response =
      send(client, {.target = kStatus, .asker = kUnnamed}, {{http::kNonceHeader, nonce}});
  if (const std::string* challenge = response.headers.find(http::kChallengeHeader)) return *challenge;
  if (response.status == 200 && parsePeerStatus(client.address(), response.body))
    throw UntrustedPeer("it does not know the secret of this node: set cluster.secret_file there");
  if (const auto refusal = http::parseErrorResponse(response)) throw UntrustedPeer(refusal->message);
  throw OtherProgram(response.status == 200 ? "another program responds there"
                                            : parseRefusalReason(response));
}

// Throws UntrustedPeer if the response has no valid proof. `challenge` may come from an earlier request; if
// it is empty, a new one is fetched.
http::ClientAnswer ask(http::HttpClient& client, const http::ClusterSecrets& secrets,
                       const PeerHttpRequest& request, std::string& challenge) {
  if (secrets.empty()) return send(client, request);
  const std::string nonce = hexOfBytes(randomBytes(kNonceBytes));
  if (challenge.empty()) challenge = challengeOf(client, nonce);
  const std::string proofs = http::proofsOf(secrets, {.method = request.method,
                                                      .target = request.target,
                                                      .asker = request.asker,
                                                      .body = request.body,
                                                      .nonce = nonce,
                                                      .challenge = challenge});
  http::ClientAnswer response =
      send(client, request,
           {{http::kNonceHeader, nonce}, {http::kChallengeHeader, challenge}, {http::kProofHeader, proofs}});
  const std::string* proof = response.headers.find(http::kProofHeader);
  if (proof != nullptr &&
      http::isProved(secrets, *proof, http::SignedResponse{proofs, response.status, response.body}))
    return response;
  throw UntrustedPeer("it has another secret: compare the files in cluster.secret_file of both nodes");
}

http::ClientAnswer ask(http::HttpClient& client, const http::ClusterSecrets& secrets,
                       const PeerHttpRequest& request) {
  std::string challenge;
  return ask(client, secrets, request, challenge);
}

}  // namespace

http::ClientAnswer PeerReader::get(const std::string& target, const http::ClientTimeouts& timeouts) {
  client_->setTimeouts(timeouts);
  return ask(*client_, secrets_, {.target = target, .asker = kUnnamed}, challenge_);
}

PeerReader PeerClient::readerOf(const std::string& address,
                                std::shared_ptr<const http::AbortSwitch> abort) const {
  Credentials credentials = this->credentials();
  return {std::make_unique<http::HttpClient>(address, kStatusTimeouts, std::move(abort), credentials.access),
          std::move(credentials.secrets)};
}

PeerClient::PeerClient(http::ClientAccess access, http::ClusterSecrets secrets)
    : credentials_(credentialsOf(std::move(access), std::move(secrets))) {}

void PeerClient::change(http::ClientAccess access, http::ClusterSecrets secrets) {
  credentials_.publish(credentialsOf(std::move(access), std::move(secrets)));
}

std::unique_ptr<const PeerClient::Credentials> PeerClient::credentialsOf(http::ClientAccess access,
                                                                         http::ClusterSecrets secrets) {
  // The memory keeps a peer that has enabled TLS from being reached without it, until the next reload.
  if (access.scheme == http::Scheme::TlsOrPlain) access.memory = std::make_shared<http::ClusterMemory>("any");
  return std::make_unique<const Credentials>(
      Credentials{std::make_shared<const http::ClientAccess>(std::move(access)), std::move(secrets)});
}

std::variant<JoinAcceptance, JoinRefusal> PeerClient::askToJoin(
    const std::string& address, const std::string& body, std::shared_ptr<const http::AbortSwitch> abort,
    const std::string& tokenFile) const {
  using Kind = JoinRefusal::Kind;
  try {
    const Credentials credentials = this->credentials();
    auto access = std::make_shared<http::ClientAccess>(*credentials.access);
    if (credentials.secrets.empty()) access->tokenFile = tokenFile;
    http::HttpClient client(address, kJoinTimeouts, std::move(abort), std::move(access));
    const http::ClientAnswer response =
        ask(client, credentials.secrets, {.method = http::Method::post, .target = "/join", .body = body});
    if (response.status == 410) return JoinRefusal{Kind::Removed, parseRefusalReason(response)};
    if (response.status != 200) return JoinRefusal{Kind::Refused, parseRefusalReason(response)};
    const http::JoinReply reply = http::parseJoinReply(response.body);
    JoinAcceptance accepted{
        reply.accepted.cluster, reply.accepted.nodeCount, {}, reply.log, reply.needsSnapshot};
    for (const http::JoinMember& member : reply.members)
      accepted.members.push_back({member.member, member.transportAddress, member.transportKey});
    return accepted;
  } catch (const http::ClientError& error) {
    return JoinRefusal{Kind::NoAnswer, error.what()};
  } catch (const UntrustedPeer& error) {
    return JoinRefusal{Kind::NoAnswer, error.what()};
  } catch (const std::invalid_argument& error) {  // An advertised address or a seed is malformed.
    return JoinRefusal{Kind::NoAnswer, error.what()};
  } catch (const JsonError& error) {
    return JoinRefusal{Kind::NoAnswer, std::string("the response cannot be read: ") + error.what()};
  } catch (const http::RequestError& error) {
    return JoinRefusal{Kind::NoAnswer, std::string("the response cannot be read: ") + error.what()};
  }
}

std::variant<ScannedPeer, PeerStatusFailure> PeerClient::fetchStatus(
    const std::string& address, const Asker& asker, std::shared_ptr<const http::AbortSwitch> abort) const {
  try {
    const Credentials credentials = this->credentials();
    http::HttpClient client(address, kStatusTimeouts, std::move(abort), credentials.access);
    const http::ClientAnswer response =
        ask(client, credentials.secrets, {.target = kStatus, .asker = toText(asker)});
    if (response.status != 200)
      return PeerStatusFailure{.reason = parseRefusalReason(response),
                               .isUntrusted = response.status == 401,
                               .isNode = http::parseErrorResponse(response).has_value()};
    if (auto seen = parsePeerStatus(address, response.body)) return *std::move(seen);
    return PeerStatusFailure{"another program responds there"};
  } catch (const http::ClientError& error) {
    return PeerStatusFailure{.reason = error.what(),
                             .mayBeOtherPort = error.reached() == http::ClientError::Reached::Possibly};
  } catch (const OtherProgram& error) {
    return PeerStatusFailure{.reason = error.what(), .isUntrusted = true};
  } catch (const UntrustedPeer& error) {
    return PeerStatusFailure{.reason = error.what(), .isUntrusted = true, .isNode = true};
  } catch (const std::invalid_argument& error) {  // An advertised address is malformed.
    return PeerStatusFailure{error.what()};
  }
}

std::optional<std::string> PeerClient::extendGrace(const std::string& address, const NodeId& node,
                                                   std::shared_ptr<const http::AbortSwitch> abort) const try {
  const Credentials credentials = this->credentials();
  http::HttpClient client(address, kStatusTimeouts, std::move(abort), credentials.access);
  JsonText body;
  body.beginObject().field("node", node).endObject();
  const http::ClientAnswer response =
      ask(client, credentials.secrets,
          {.method = http::Method::post, .target = "/join/grace", .body = body.take()});
  return response.status == 200 ? std::nullopt : std::optional(parseRefusalReason(response));
} catch (const std::exception& error) {
  return error.what();
}

}  // namespace clusterkit
