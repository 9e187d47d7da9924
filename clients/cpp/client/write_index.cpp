#include "clients/cpp/client/write_index.hpp"

#include <algorithm>

#include "http/client/error_response.hpp"

namespace clusterkit {
namespace {

// With an older index, a busy cluster would refuse the retry of a write that it has never seen.
constexpr std::chrono::seconds kMaxIndexAge{5};
// A slower refusal may answer a proxy's retry of a write that was applied, and whose key is forgotten by now.
constexpr std::chrono::seconds kMaxRefusalDelay{1};

bool isIdempotencyKey(const http::Header& header) { return header.name == "Idempotency-Key"; }

}  // namespace

WriteIndex::WriteIndex(const NodeRequest& request, const Connections& connections, const Attempts& attempts)
    : memory_(connections.memory()),
      attempts_(attempts),
      hasKey_(std::ranges::any_of(request.headers, isIdempotencyKey)),
      probesLeft_(hasKey_ ? connections.nodes() : 0) {}

bool WriteIndex::needsProbe() const {
  return probesLeft_ > 0 && !attempts_.maybeApplied() && !memory_.recentIndex(kMaxIndexAge);
}

void WriteIndex::addTo(NodeRequest& request) {
  if (!hasKey_) return;
  if (!attempts_.maybeApplied()) index_ = memory_.recentIndex(Duration::max()).value_or(index_);
  sentAt_ = std::chrono::steady_clock::now();
  request.headers.push_back({http::kIndexHeader, std::to_string(index_.value)});
}

bool WriteIndex::renewsAfter(const http::ClientAnswer& response) {
  if (response.status != 409 || attempts_.maybeApplied()) return false;
  if (std::chrono::steady_clock::now() - sentAt_ > kMaxRefusalDelay) return false;
  const auto refusal = http::parseErrorResponse(response);
  return refusal && refusal->code == "idempotency_expired" && renewalsLeft_-- > 0;
}

}  // namespace clusterkit
