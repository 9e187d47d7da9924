#include "clients/cpp/client/attempts.hpp"

#include <algorithm>

#include "http/client/error_response.hpp"

namespace clusterkit {
namespace {

http::ErrorResponse errorIn(const http::ClientAnswer& response) {
  if (auto refusal = http::parseErrorResponse(response)) return *std::move(refusal);
  return {.code = "bad_answer",
          .message = "no response from a node: status " + std::to_string(response.status) + ": " +
                     response.body.substr(0, 200),
          .outcome = "unknown",
          .version = {}};
}

// Every node knows the same tokens. A node that has not joined yet sends no index with this refusal.
bool isAccessRefused(const http::ClientAnswer& response) {
  return (response.status == 401 || response.status == 403) && http::parseErrorResponse(response);
}

}  // namespace

bool isFinal(const http::ClientAnswer& response) {
  if (response.status >= 500 || response.status == 408 || response.status == 429) return false;
  if (isAccessRefused(response)) return true;
  // The server is not a node.
  if (response.headers.find(http::kIndexHeader) == nullptr) return false;
  // "gone" means that the node was removed.
  return response.status != 410 || errorIn(response).code != "gone";
}

Duration pauseAfter(const http::ClientAnswer& response) {
  if (response.status != 429) return {};
  return std::chrono::seconds(std::clamp<std::uint64_t>(response.number("Retry-After").value_or(1), 1, 3600));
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

bool Attempts::decided(const http::ClientAnswer& response) {
  if (isFinal(response)) return true;
  maybeApplied_ |= changes_ && errorIn(response).outcome == "unknown";
  notApplied(response);
  return false;
}

void Attempts::notApplied(const http::ClientAnswer& response) {
  http::ErrorResponse refusal = errorIn(response);
  code_ = std::move(refusal.code);
  message_ = std::move(refusal.message);
  answered_ = true;
}

ClientError Attempts::refused(const http::ClientAnswer& response) const {
  const http::ErrorResponse refusal = errorIn(response);
  // A 404 or 409 is decided in the log under the request's idempotency key, and so holds for all attempts.
  // Other errors may come from one node alone.
  const bool forAll = response.status == 404 || response.status == 409;
  const bool unknown = changes_ && (refusal.outcome == "unknown" || (maybeApplied_ && !forAll));
  return {refusal.code, refusal.message, unknown ? Applied::Unknown : Applied::No, refusal.condition};
}

OutageError Attempts::givenUp() const {
  return {code_, message_, maybeApplied_ ? Applied::Unknown : Applied::No};
}

}  // namespace clusterkit
