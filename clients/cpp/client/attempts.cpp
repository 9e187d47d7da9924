#include "clients/cpp/client/attempts.hpp"

#include <algorithm>

#include "http/client/error_response.hpp"

namespace clusterkit {
namespace {

http::ErrorResponse told(const http::ClientAnswer& answer) {
  if (auto refusal = http::parseErrorResponse(answer)) return *std::move(refusal);
  return {.code = "bad_answer",
          .message = "no response from a node: status " + std::to_string(answer.status) + ": " +
                     answer.body.substr(0, 200),
          .outcome = "unknown",
          .version = {}};
}

// Every node knows the same tokens. A node that has not joined yet sends no index with this refusal.
bool isAccessRefused(const http::ClientAnswer& answer) {
  return (answer.status == 401 || answer.status == 403) && http::parseErrorResponse(answer);
}

}  // namespace

bool isFinal(const http::ClientAnswer& answer) {
  if (answer.status >= 500 || answer.status == 408 || answer.status == 429) return false;
  if (isAccessRefused(answer)) return true;
  // The server is not a node.
  if (answer.headers.find(http::kIndexHeader) == nullptr) return false;
  // "gone" means that the node was removed.
  return answer.status != 410 || told(answer).code != "gone";
}

Duration pauseAfter(const http::ClientAnswer& answer) {
  if (answer.status != 429) return {};
  return std::chrono::seconds(std::clamp<std::uint64_t>(answer.number("Retry-After").value_or(1), 1, 3600));
}

void Attempts::silent(const http::ClientError& error) {
  maybeApplied_ |= changes_ && error.reached() == http::ClientError::Reached::Possibly;
  code_ = "unreachable";
  message_ = error.what();
  answered_ = false;
}

void Attempts::cutShort(const http::ClientError& error) {
  if (!answered_) return silent(error);
  maybeApplied_ |= changes_ && error.reached() == http::ClientError::Reached::Possibly;
}

bool Attempts::decided(const http::ClientAnswer& answer) {
  if (isFinal(answer)) return true;
  maybeApplied_ |= changes_ && told(answer).outcome == "unknown";
  notApplied(answer);
  return false;
}

void Attempts::notApplied(const http::ClientAnswer& answer) {
  http::ErrorResponse refusal = told(answer);
  code_ = std::move(refusal.code);
  message_ = std::move(refusal.message);
  answered_ = true;
}

ClientError Attempts::refused(const http::ClientAnswer& answer) const {
  const http::ErrorResponse refusal = told(answer);
  // A 404 or 409 is decided in the log under the request's idempotency key, and so holds for all attempts.
  // Other errors may come from one node alone.
  const bool forAll = answer.status == 404 || answer.status == 409;
  const bool unknown = changes_ && (refusal.outcome == "unknown" || (maybeApplied_ && !forAll));
  return {refusal.code, refusal.message, unknown ? Applied::Unknown : Applied::No, refusal.condition};
}

OutageError Attempts::givenUp() const {
  return {code_, message_, maybeApplied_ ? Applied::Unknown : Applied::No};
}

}  // namespace clusterkit
